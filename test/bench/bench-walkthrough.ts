import Docker from 'dockerode';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { WalkthroughView } from '../../shared/walkthrough/view.ts';
import { limit, roundsOr, spread, type Result } from './measure.ts';
import { usageOver } from './node-usage.ts';
import { openSubject, type Subject } from './subject.ts';

/** The time that the lab gets to become idle after a change. */
const settleMs = 5000;
const sampleDurationMs = 10_000;

/** A walkthrough for a lab of three nodes, whose second step has one check of each kind. */
const text = `---
title: Benchmark
minutes: 1
recipe: ovn-raft
nodes: 3
settings: { electionTimer: 1000 }
---

## Begin

\`\`\`bash node-1
ovn-nbctl ls-add first
\`\`\`

- [ ] It exists \`logical.switches.first\`

## Continue

\`\`\`bash node-1
ovn-nbctl ls-add second
\`\`\`

- [ ] It exists \`logical.switches.second\`
- [ ] Clients find it \`node-1$ ovn-nbctl --timeout=2 get Logical_Switch second name\`
`;

/**
 * Time of a jump to a step whose snapshot exists, until its checks have an answer. Processor time of a lab and its
 * backend while the pane of a walkthrough is open, minus that of the same lab without it.
 */
export async function benchWalkthrough(parts: ReadonlySet<string>): Promise<Result[]> {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-bench-'));
  // Use a temporary state folder, so that the user's walkthrough progress is not changed.
  const before = process.env['XDG_STATE_HOME'];
  process.env['XDG_STATE_HOME'] = folder;
  const subject = await openSubject();
  let lab = '';
  try {
    const name = join(folder, 'benchmark.md');
    await writeFile(name, text);
    ({ lab } = await subject.client.call('walkthrough.start', { name, confirmed: true }));
    await waitForView(subject, lab, ({ work, steps }) => work === null && steps[0]?.hasSnapshot === true);
    await subject.client.call('walkthrough.jump', { lab, step: 1 });
    return [
      ...(parts.has('jump') ? [await jumps(subject, lab)] : []),
      ...(parts.has('walkthrough') ? [await pane(subject, lab)] : []),
    ];
  } finally {
    if (lab !== '') await subject.cleanUp(lab);
    await subject.close();
    if (before === undefined) delete process.env['XDG_STATE_HOME'];
    else process.env['XDG_STATE_HOME'] = before;
    await rm(folder, { recursive: true });
  }
}

async function jumps(subject: Subject, lab: string): Promise<Result> {
  const samples: number[] = [];
  while (samples.length < roundsOr(5)) {
    const begun = performance.now();
    await subject.client.call('walkthrough.jump', { lab, step: 1 });
    await waitForView(subject, lab, ({ checks }) =>
      ['continue.check-1', 'continue.check-2'].every((id) => checks[id]?.state === 'open'),
    );
    samples.push(performance.now() - begun);
  }
  return limit({ name: 'jump to a saved step', unit: 'ms', judged: 'median', bar: 5000, samples });
}

/**
 * Measures the extra CPU used while the walkthrough pane is open. The lab is observed both with and without the pane.
 */
async function pane(subject: Subject, lab: string): Promise<Result> {
  const { client } = subject;
  const stop = client.subscribe('lab', { lab }, () => undefined);
  const [without, open]: [number[], number[]] = [[], []];
  try {
    while (open.length < roundsOr(5)) {
      without.push(await usageOf(subject, lab));
      const close = client.subscribe('walkthrough', { lab }, () => undefined);
      open.push(await usageOf(subject, lab));
      close();
    }
  } finally {
    stop();
  }
  const samples = open.map((one, index) => one - (without[index] ?? 0));
  const where = [`${spread(without).median.toFixed(1)} % without it, ${spread(open).median.toFixed(1)} % with it`];
  return { ...limit({ name: 'open walkthrough', unit: '% of a core', judged: 'median', bar: 1, samples }), where };
}

/** Processor time of all nodes and of this process, in percent of a core. */
async function usageOf({ workbench }: Subject, lab: string): Promise<number> {
  const docker = new Docker();
  const { nodes } = await workbench.engine.list(lab);
  const ids = nodes.map(({ id }) => id);
  await delay(settleMs);
  const { allNodes, thisProcess } = await usageOver(docker, ids, sampleDurationMs);
  return allNodes + thisProcess;
}

/** Waits until the walkthrough's view, as its pane receives it, satisfies the predicate. */
function waitForView({ client }: Subject, lab: string, wanted: (view: WalkthroughView) => boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    let last: WalkthroughView | null = null;
    const finish = (act: () => void) => {
      clearTimeout(timer);
      queueMicrotask(() => stop());
      act();
    };
    const late = () => finish(() => reject(new Error(`Last seen: ${JSON.stringify(last)}`)));
    const timer = setTimeout(late, 120_000);
    const stop = client.subscribe('walkthrough', { lab }, (view) => {
      last = view;
      if (view !== null && wanted(view)) finish(resolve);
    });
  });
}
