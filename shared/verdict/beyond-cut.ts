import { isCutFrom } from '../model/replica.ts';
import { KnownLinks } from './known-links.ts';
import type { VerdictInput } from './verdict-types.ts';

type CutLab = Pick<VerdictInput, 'nodes' | 'networks' | 'databases'>;

/**
 * Lists the nodes that an administrator on `startNode` cannot log in to because of cut links, not even by hopping
 * through other members. A fault that only affects one port does not count.
 */
export function listNodesBeyondCut(view: CutLab | null, startNode: string): readonly string[] {
  if (view === null) return [];
  if (view.networks?.every((network) => network.links === undefined) === true) return [];
  const isCut = createCutTest(view);
  const reachable = new Set([startNode]);
  const canRelay = (name: string) =>
    view.nodes.some(
      (node) => node.name === name && node.state === 'running' && node.cut !== true && node.auxiliary === undefined,
    );
  // A breadth-first search: iterating a Set also visits the entries that are added meanwhile.
  for (const from of reachable)
    if (from === startNode || canRelay(from))
      for (const { name } of view.nodes) if (!isCut(from, name)) reachable.add(name);
  return view.nodes.map(({ name }) => name).filter((name) => !reachable.has(name));
}

/** A summary of a lab has no networks, so it only shows the cuts between replicas, and not which ports they affect. */
function createCutTest({ nodes, networks, databases }: CutLab): (a: string, b: string) => boolean {
  if (networks === undefined)
    return (a, b) => databases.some(({ replicas }) => replicas.some((one) => one.node === a && isCutFrom(one, b)));
  const links = new KnownLinks({ nodes: nodes.map((node) => ({ cut: false, addresses: [], ...node })), networks });
  return (a, b) => links.isCut(a, b);
}
