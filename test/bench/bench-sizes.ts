import Docker from 'dockerode';
import { setTimeout as delay } from 'node:timers/promises';
import type { Setting } from '../../shared/model/request.ts';
import { limit, spread, type Limit, type Result } from './measure.ts';
import { usageOver } from './node-usage.ts';
import { openSubject, type Subject } from './subject.ts';

const docker = new Docker();
const lab = 'bench-size';
/** The time that a lab gets to become idle before it is measured. */
const settleMs = 20_000;
const sampleDurationMs = 30_000;

/**
 * The limits of a recipe: MB of the image, MiB of the largest node, % of a core for all idle nodes, and % of a
 * core that observing the lab costs per node (`watched`) and in the backend (`watching`).
 */
interface RecipeBudget {
  readonly recipe: string;
  readonly settings?: Readonly<Record<string, Setting>>;
  /** Measures this node, which is not a member, instead of the members. */
  readonly auxiliary?: string;
  readonly image?: number;
  readonly memory: number;
  readonly idle: number;
  readonly watched?: number;
  readonly watching?: number;
}

const small = { image: 450, memory: 120, idle: 3 };
const recipeBudgets: readonly RecipeBudget[] = [
  { recipe: 'microovn', ...small },
  { recipe: 'ovn-raft', memory: 120, idle: 3, watched: 1, watching: 5 },
  { recipe: 'lxd', ...small, watched: 1, watching: 5 },
  { recipe: 'incus', ...small },
  // Each node runs both products and one instance.
  { recipe: 'incus-ovn', image: 650, memory: 150, idle: 6 },
  { recipe: 'ovn-active-backup', ...small, watched: 1 },
  // These nodes may be larger: 650 MB, and 300 MB (286 MiB) of memory with pcsd. Corosync, Pacemaker and pcsd
  // are never completely idle.
  { recipe: 'ovn-pacemaker', image: 650, memory: 286, idle: 9, watched: 2 },
  {
    recipe: 'ovn-pacemaker',
    settings: { address: 'haproxy' },
    auxiliary: 'balancer',
    image: 250,
    memory: 30,
    idle: 1,
  },
];

/**
 * Part `sizes` measures each image's size and the resource use of an idle, unobserved lab of three nodes. Part
 * `observing` measures the CPU that observing a lab costs its nodes and the backend.
 * @param parts the names of the selected parts
 */
export async function benchSizes(parts: ReadonlySet<string>): Promise<Result[]> {
  const subject = await openSubject();
  const results: Result[] = [];
  try {
    for (const one of recipeBudgets.filter((each) => parts.has('sizes') || each.watched !== undefined)) {
      await subject.deploy({ recipe: one.recipe, name: lab, ...(one.settings && { settings: one.settings }) });
      results.push(...(await measureRecipe(subject, one, parts)));
      await subject.destroy(lab);
    }
    return results;
  } finally {
    await subject.cleanUp(lab);
    await subject.close();
  }
}

async function measureRecipe(
  subject: Subject,
  of: RecipeBudget,
  parts: ReadonlySet<string>,
): Promise<readonly Limit[]> {
  const { nodes } = await subject.workbench.engine.list(lab);
  const measured = nodes.filter(({ node }) =>
    of.auxiliary === undefined ? node.startsWith('node-') : node === of.auxiliary,
  );
  const ids = measured.map(({ id }) => id);
  const name = of.auxiliary ?? of.recipe;
  const checkWorstSample = (what: string, unit: string, bar: number, samples: readonly number[]) =>
    limit({ name: what, unit, judged: 'worst', bar, samples });
  await delay(settleMs);
  const { eachNode: unwatched, allNodes, memory } = await usageOver(docker, ids, sampleDurationMs);
  const results: Limit[] = [];
  if (parts.has('sizes')) {
    if (of.image !== undefined) {
      const { Image } = await docker.getContainer(measured[0]?.id ?? '').inspect();
      const { Size } = await docker.getImage(Image).inspect();
      results.push(checkWorstSample(`image of ${name}`, 'MB', of.image, [Size / 1e6]));
    }
    results.push(checkWorstSample(`node of ${name}`, 'MiB', of.memory, memory));
    const all = `idle ${name}${of.auxiliary === undefined ? ' of three' : ''}`;
    results.push(checkWorstSample(all, '% of a core', of.idle, [allNodes]));
  }
  if (parts.has('observing') && of.watched !== undefined) {
    const stop = subject.client.subscribe('lab', { lab }, () => undefined);
    // Skip the first requests, which are more expensive than watching.
    await delay(settleMs / 2);
    const { eachNode: looked, thisProcess } = await usageOver(docker, ids, sampleDurationMs);
    stop();
    const [idle, looks] = [unwatched, looked].map((each) => spread(each).median);
    const samples = looked.map((one, index) => one - (unwatched[index] ?? 0));
    const where = [`a node uses ${idle?.toFixed(1)} % of a core unwatched, ${looks?.toFixed(1)} % watched`];
    results.push({ ...checkWorstSample(`watching ${name}, a node`, '% of a core', of.watched, samples), where });
    if (of.watching !== undefined)
      results.push(
        checkWorstSample(`watching ${name} of three, the backend`, '% of a core', of.watching, [thisProcess]),
      );
  }
  return results;
}
