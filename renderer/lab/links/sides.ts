import type { PartitionSides } from '../../../shared/links/overview.ts';

/** Returns the name of a partition's side: `A` for the first. Sides after `Z` are numbered. */
export const getSideLetter = (index: number): string =>
  index < 26 ? String.fromCharCode(65 + index) : String(index + 1);

/** Returns the name of a node's side of a partition, e.g. `B`, or `A+B` for a bridge. Returns null if it is on none. */
export function findNodeSideName(sides: PartitionSides | null, node: string): string | null {
  if (sides?.bridges.includes(node) === true)
    return sides.groups.map((_group, index) => getSideLetter(index)).join('+');
  const index = sides?.groups.findIndex((group) => group.includes(node)) ?? -1;
  return index < 0 ? null : getSideLetter(index);
}
