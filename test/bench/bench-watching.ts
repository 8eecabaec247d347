import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import Docker from 'dockerode';
import { usage } from './bench-backend.ts';
import { untilIdle } from './idle-machine.ts';
import { limit, type Result } from './measure.ts';
import { usageOver } from './node-usage.ts';
import { otherCliPath } from './other-version.ts';
import { plainEnvironment } from './plain-environment.ts';
import { openSubject, type Subject } from './subject.ts';
import { waitForAll } from '../../electron/lib/wait-for-all.ts';

const docker = new Docker();
const kinds = ['ovn-raft', 'microovn', 'postgres', 'lxd', 'ovn-pacemaker'];
/**
 * Milliseconds for the first requests, which cost more than watching, and for a sample, which has to include the rarest
 * check.
 */
const usualTimes = { start: 20_000, sample: 60_000 };

/** The machine's speed drifts by more than the limit, so both versions run at the same time, each with its own labs. */
const sides = ['ours', 'theirs'] as const;
const labOf = (kind: string, side: (typeof sides)[number]) => `bench-${side}-${kind}`;

/**
 * Compares the CPU use of an idle, observed lab with that under the version in `QUORATE_BENCH_OTHER`. Returns no
 * results if that variable is unset.
 */
export async function benchWatching(): Promise<Result[]> {
  if (otherCliPath === undefined) return [];
  const subject = await openSubject();
  try {
    for (const recipe of kinds)
      await waitForAll(sides.map((side) => subject.deploy({ recipe, name: labOf(recipe, side) })));
    await untilIdle();
    const cliBySide = { ours: join(import.meta.dirname, 'cli.js'), theirs: otherCliPath };
    const [ours = [], theirs = []] = await Promise.all(
      sides.map((side) => Promise.all(kinds.map((kind) => costOf(subject, cliBySide[side], labOf(kind, side))))),
    );
    return kinds.map((kind, index) => {
      const [now = Number.NaN, before = Number.NaN] = [ours[index], theirs[index]];
      return limit({
        name: `watching ${kind}, against the other version`,
        unit: 'times',
        judged: 'median',
        bar: 1.1,
        samples: [now / before],
        where: [`nodes and backend use ${now.toFixed(1)} % of a core, with the other version ${before.toFixed(1)} %`],
      });
    });
  } finally {
    await Promise.all(sides.flatMap((side) => kinds.map((kind) => subject.cleanUp(labOf(kind, side))))).finally(() =>
      subject.close(),
    );
  }
}

/**
 * Returns the combined CPU use of a lab's nodes and of a `quorate events` process that observes them, in percent of one
 * core.
 */
export async function costOf(
  { workbench }: Subject,
  cli: string,
  lab: string,
  { start, sample } = usualTimes,
): Promise<number> {
  const { nodes } = await workbench.engine.list(lab);
  const child = spawn(process.execPath, [cli, 'events', lab], { stdio: 'ignore', env: plainEnvironment });
  const ended = once(child, 'exit');
  const ids = nodes.map(({ id }) => id);
  try {
    await delay(start);
    const before = usage(child.pid ?? 0).cpu;
    const { allNodes } = await usageOver(docker, ids, sample);
    return allNodes + (100 * (usage(child.pid ?? 0).cpu - before)) / sample;
  } finally {
    child.kill();
    await ended;
  }
}
