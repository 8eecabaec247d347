import type { Sides } from '../../../shared/links/overview.ts';

/** The name of a side: `A` for the first. After `Z` they are numbers. */
export const letterOf = (index: number): string => (index < 26 ? String.fromCharCode(65 + index) : String(index + 1));

/** The side of a node, e.g. `B`, or `A+B` for a bridge. Null if it is on none. */
export function sideOf(sides: Sides | null, node: string): string | null {
  if (sides?.bridges.includes(node) === true) return sides.groups.map((_group, index) => letterOf(index)).join('+');
  const index = sides?.groups.findIndex((group) => group.includes(node)) ?? -1;
  return index < 0 ? null : letterOf(index);
}
