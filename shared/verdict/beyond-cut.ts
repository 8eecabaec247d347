import type { LabView } from '../model/lab.ts';
import { KnownLinks } from './known-links.ts';

/**
 * Lists the nodes that an administrator on `startNode` cannot log in to because of cut links, not even by hopping
 * through other members. A fault that only affects one port does not count.
 */
export function listNodesBeyondCut(view: LabView | null, startNode: string): readonly string[] {
  if (view === null) return [];
  const hasLinkFaults = view.networks.some((network) => network.links !== undefined);
  if (!hasLinkFaults) return [];
  const links = new KnownLinks(view);
  const reachable = new Set([startNode]);
  const canRelay = (name: string) =>
    view.nodes.some(
      (node) => node.name === name && node.state === 'running' && !node.cut && node.auxiliary === undefined,
    );
  // A breadth-first search: iterating a Set also visits the entries that are added meanwhile.
  for (const from of reachable)
    if (from === startNode || canRelay(from))
      for (const { name } of view.nodes) if (!links.isCut(from, name)) reachable.add(name);
  return view.nodes.map(({ name }) => name).filter((name) => !reachable.has(name));
}
