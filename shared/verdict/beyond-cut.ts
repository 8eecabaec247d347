import type { LabView } from '../model/lab.ts';
import { KnownLinks } from './known-links.ts';

/**
 * Lists the nodes that an administrator on `node` cannot log in to because of cut links, not even by hopping through
 * other members. A fault that only affects one port does not count.
 */
export function listNodesBeyondCut(view: LabView | null, node: string): readonly string[] {
  if (view === null || view.networks.every(({ links }) => links === undefined)) return [];
  const links = new KnownLinks(view);
  const reachable = new Set([node]);
  const canRelay = (name: string) =>
    view.nodes.some((one) => one.name === name && one.state === 'running' && !one.cut && one.auxiliary === undefined);
  // A breadth-first search: iterating a Set also visits the entries that are added meanwhile.
  for (const from of reachable)
    if (from === node || canRelay(from))
      for (const { name } of view.nodes) if (!links.isCut(from, name)) reachable.add(name);
  return view.nodes.map(({ name }) => name).filter((name) => !reachable.has(name));
}
