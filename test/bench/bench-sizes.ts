import Docker from 'dockerode';
import { setTimeout as delay } from 'node:timers/promises';
import type { Setting } from '../../shared/model/request.ts';
import { limit, spread, type Limit, type Result } from './measure.ts';
import { usageOver } from './node-usage.ts';
import { openSubject, type Subject } from './subject.ts';

const docker = new Docker();
const lab = 'bench-size';
/** Milliseconds to wait until a lab is idle, and to measure it afterwards. */
const rest = 20_000;
const watched = 30_000;

/**
 * The limits of a recipe: MB of the image, MiB of the largest node, % of a core for all idle nodes, and % of a
 * core that observing the lab costs per node (`watched`) and in the backend (`watching`).
 */
interface Sized {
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
const sized: readonly Sized[] = [
  { recipe: 'microovn', ...small },
  { recipe: 'ovn-raft', memory: 120, idle: 3, watched: 1, watching: 5 },
  { recipe: 'lxd', ...small, watched: 1, watching: 5 },
  { recipe: 'incus', ...small },
  { recipe: 'ovn-active-backup', ...small, watched: 1 },
  // These nodes may be larger: 650 MB, and 300 MB (286 MiB) of memory with pcsd. Corosync, Pacemaker and pcsd
  // are never completely idle.
  { recipe: 'ovn-pacemaker', image: 650, memory: 286, idle: 9, watched: 2 },
  {
    recipe: 'ovn-pacemaker',
    settings: { address: 'haproxy' },
    auxiliary: 'balancer',
    image: 150,
    memory: 30,
    idle: 1,
  },
];

/**
 * `s`: the size of each image, and the usage of an idle lab with three nodes that is not observed. `w`: what
 * observing a lab costs its nodes and the backend.
 * @param parts the names of the selected parts
 */
export async function benchSizes(parts: ReadonlySet<string>): Promise<Result[]> {
  const subject = await openSubject();
  const results: Result[] = [];
  try {
    for (const one of sized.filter((each) => parts.has('sizes') || each.watched !== undefined)) {
      await subject.deploy({ recipe: one.recipe, name: lab, ...(one.settings && { settings: one.settings }) });
      results.push(...(await sizesOf(subject, one, parts)));
      await subject.destroy(lab);
    }
    return results;
  } finally {
    await subject.destroy(lab).catch(() => undefined);
    await subject.close();
  }
}

async function sizesOf(subject: Subject, of: Sized, parts: ReadonlySet<string>): Promise<readonly Limit[]> {
  const { nodes } = await subject.workbench.engine.list(lab);
  const measured = nodes.filter(({ node }) =>
    of.auxiliary === undefined ? node.startsWith('node-') : node === of.auxiliary,
  );
  const ids = measured.map(({ id }) => id);
  const name = of.auxiliary ?? of.recipe;
  const of1 = (what: string, unit: string, bar: number, samples: readonly number[]) =>
    limit({ name: what, unit, judged: 'worst', bar, samples });
  await delay(rest);
  const { eachNode: unwatched, allNodes, memory } = await usageOver(docker, ids, watched);
  const results: Limit[] = [];
  if (parts.has('sizes')) {
    if (of.image !== undefined) {
      const { Image } = await docker.getContainer(measured[0]?.id ?? '').inspect();
      const { Size } = await docker.getImage(Image).inspect();
      results.push(of1(`image of ${name}`, 'MB', of.image, [Size / 1e6]));
    }
    results.push(of1(`node of ${name}`, 'MiB', of.memory, memory));
    const all = `idle ${name}${of.auxiliary === undefined ? ' of three' : ''}`;
    results.push(of1(all, '% of a core', of.idle, [allNodes]));
  }
  if (parts.has('observing') && of.watched !== undefined) {
    const stop = subject.client.subscribe('lab', { lab }, () => undefined);
    // Skip the first requests, which are more expensive than watching.
    await delay(rest / 2);
    const { eachNode: looked, thisProcess } = await usageOver(docker, ids, watched);
    stop();
    const [idle, looks] = [unwatched, looked].map((each) => spread(each).median);
    const samples = looked.map((one, index) => one - (unwatched[index] ?? 0));
    const where = [`a node uses ${idle?.toFixed(1)} % of a core unwatched, ${looks?.toFixed(1)} % watched`];
    results.push({ ...of1(`watching ${name}, a node`, '% of a core', of.watched, samples), where });
    if (of.watching !== undefined)
      results.push(of1(`watching ${name} of three, the backend`, '% of a core', of.watching, [thisProcess]));
  }
  return results;
}
