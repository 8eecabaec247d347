import Docker from 'dockerode';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { readRecipeFile } from '../../electron/core/recipe-folders/format/read-recipe-file.ts';
import { costOf } from './bench-watching.ts';
import { compare, limit, roundsOr, type Result } from './measure.ts';
import { usageOver } from './node-usage.ts';
import { removeLab } from './reference-container.ts';
import { deployRaw, type RawLab } from './reference-folder.ts';
import { openSubject, stepTimes, type Subject, type Timed } from './subject.ts';

/** The shipped recipe folders, with the percent of a core that watching three idle nodes may cost. */
const watchBars = { etcd: 4.5, patroni: 6.2, valkey: 5.6 };

/**
 * The settling time and the sample duration, in milliseconds. A sample is long enough to include a client's least
 * frequent probe.
 */
const times = { start: 6000, sample: 20_000 };

const docker = new Docker();
const lab = 'bench-folder';

export const folderParts = Object.keys(watchBars).flatMap((recipe) => [`deploy-${recipe}`, `watch-${recipe}`]);

export async function benchFolders(parts: ReadonlySet<string>): Promise<Result[]> {
  const subject = await openSubject();
  const results: Result[] = [];
  try {
    for (const [recipe, bar] of Object.entries(watchBars)) {
      if (parts.has(`deploy-${recipe}`)) results.push(await measureDeploy(subject, recipe));
      if (parts.has(`watch-${recipe}`))
        results.push(...(await withLab(subject, recipe, (nodes) => measureObserverCost(subject, nodes, recipe, bar))));
    }
    return results;
  } finally {
    await subject.close();
  }
}

/** Deploys a lab, calls `use`, and destroys the lab. @param use receives the nodes' ids and the deployment's timing */
async function withLab<T>(
  subject: Subject,
  recipe: string,
  use: (nodes: readonly string[], deploy: Timed) => Promise<T>,
): Promise<T> {
  try {
    const timed = await subject.deploy({ recipe, name: lab });
    const { nodes } = await subject.workbench.engine.list(lab);
    return await use(
      nodes.map(({ id }) => id),
      timed,
    );
  } finally {
    await subject.cleanUp(lab);
  }
}

/** Time until a lab is healthy, compared with the commands of its recipe alone. */
async function measureDeploy(subject: Subject, recipe: string): Promise<Result> {
  const path = join(packageRoot, 'resources', 'recipes', recipe, 'recipe.yaml');
  const file = readRecipeFile(readFileSync(path, 'utf8')).recipe;
  if (file === null) throw new Error(`${path} has mistakes.`);
  const runs: Timed[] = [];
  // Quorate goes first in the round that does not count. That builds the image, which the reference then uses.
  let raw: RawLab = { name: 'bench-raw-folder', mgmt: '172.27.109', image: '', capabilities: [] };
  const result = await compare({
    name: `${recipe} deploy`,
    unit: 'ms',
    rounds: roundsOr(3),
    bar: 1.2,
    subject: (round) =>
      withLab(subject, recipe, async ([id = ''], timed) => {
        const { Image: image, HostConfig: host } = await docker.getContainer(id).inspect();
        raw = { ...raw, image, capabilities: (host.CapAdd as readonly string[] | null) ?? [] };
        if (round > 0) runs.push(timed);
        return timed.ms;
      }),
    reference: () => deployRaw(docker, file, raw).finally(() => removeLab(docker, raw.name)),
  });
  return { ...result, where: stepTimes(runs) };
}

/**
 * Measures the extra CPU that an idle lab uses while it is observed. Also checks that the open backend of `subject`
 * runs no programs in the nodes while the lab is not observed.
 */
async function measureObserverCost(
  subject: Subject,
  nodes: readonly string[],
  recipe: string,
  bar: number,
): Promise<Result[]> {
  const rounds: (Unwatched & { readonly watched: number })[] = [];
  for (let round = 0; round < roundsOr(3); round++) {
    const without = await unwatched(nodes);
    rounds.push({ ...without, watched: await costOf(subject, join(import.meta.dirname, 'cli.js'), lab, times) });
  }
  return [
    limit({
      name: `watching ${recipe}`,
      unit: '% of a core',
      judged: 'median',
      bar,
      samples: rounds.map(({ watched, alone }) => watched - alone),
      where: rounds.map(
        ({ watched, alone }) =>
          `nodes and backend use ${watched.toFixed(1)} % of a core, the nodes alone ${alone.toFixed(1)} %`,
      ),
    }),
    limit({
      name: `${recipe} while nobody looks`,
      unit: 'programs',
      judged: 'worst',
      bar: 0,
      samples: rounds.map(({ programs }) => programs),
    }),
  ];
}

interface Unwatched {
  /** The CPU use of all nodes without an observer, in percent of one core. */
  readonly alone: number;
  readonly programs: number;
}

async function unwatched(nodes: readonly string[]): Promise<Unwatched> {
  await delay(times.start);
  const since = Date.now();
  const { allNodes: alone } = await usageOver(docker, nodes, times.sample);
  return { alone, programs: await programsSince(since, nodes) };
}

/**
 * Counts the programs that the engine has started in these nodes since the timestamp `since`, plus those still running.
 */
async function programsSince(since: number, nodes: readonly string[]): Promise<number> {
  const filters = { container: [...nodes], event: ['exec_start'] };
  const started = await text(await docker.getEvents({ since: since / 1000, until: Date.now() / 1000, filters }));
  const running = await Promise.all(nodes.map(async (id) => (await docker.getContainer(id).inspect()).ExecIDs ?? []));
  return started.split('\n').filter((line) => line !== '').length + running.flat().length;
}
