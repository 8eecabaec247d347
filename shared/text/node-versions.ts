import type { NodeView } from '../model/node.ts';

/**
 * Formats the versions that a node runs, e.g. `25.03.0`, or `ovn-northd 25.03.0, ovn-controller 23.03.1` while its
 * programs differ. Empty if none has reported one.
 */
export function formatNodeVersions({ versions = {} }: Pick<NodeView, 'versions'>): string {
  const distinct = [...new Set(Object.values(versions))];
  return (distinct.length > 1 ? Object.entries(versions).map((one) => one.join(' ')) : distinct).join(', ');
}
