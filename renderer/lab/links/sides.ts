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

/** The side of each node, counted from 0. An auxiliary node without a side reaches all sides. */
export type SideByNode = Readonly<Record<string, number | undefined>>;

/** Numbers the sides in the order of their first nodes, as `findPartitionSides` does for the canvas. */
export function renumberSides(nodes: readonly string[], sides: SideByNode): SideByNode {
  const order = [...new Set(nodes.flatMap((node) => sides[node] ?? []))];
  return Object.fromEntries(
    Object.entries(sides).map(([node, side]) => [node, side === undefined ? side : order.indexOf(side)]),
  );
}

/** Counts the sides whose letter a node would keep: those of the nodes before it, and one new side. */
export const countSideChoices = (nodes: readonly string[], sides: SideByNode, node: string): number =>
  new Set(nodes.slice(0, nodes.indexOf(node)).flatMap((earlier) => sides[earlier] ?? [])).size + 1;
