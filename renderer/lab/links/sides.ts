import type { PartitionSides } from '../../../shared/links/overview.ts';

/** Returns the name of a partition's side: `A` for the first. Sides after `Z` are numbered. */
export const getSideName = (index: number): string =>
  index < 26 ? String.fromCharCode(65 + index) : String(index + 1);

/**
 * Returns the name of a node's side of a partition, e.g. `B`. A bridge, which reaches all sides, gets e.g. `A+B`.
 * Returns null if the node is on no side.
 */
export function findNodeSideName(partition: PartitionSides | null, node: string): string | null {
  if (partition?.bridges.includes(node) === true)
    return partition.groups.map((_group, index) => getSideName(index)).join('+');
  const index = partition?.groups.findIndex((group) => group.includes(node)) ?? -1;
  return index < 0 ? null : getSideName(index);
}
