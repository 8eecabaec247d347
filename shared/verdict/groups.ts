/** The voters that one of them could lead. */
export interface Group {
  readonly centre: string;
  /** With the centre. */
  readonly nodes: readonly string[];
}

/** The nodes of the largest group without the lost ones. A group whose centre is lost has none. */
export function largestLeft(groups: readonly Group[], lost: readonly string[]): readonly string[] {
  return groups
    .filter(({ centre }) => !lost.includes(centre))
    .map(({ nodes }) => nodes.filter((node) => !lost.includes(node)))
    .reduce<readonly string[]>((best, nodes) => (nodes.length > best.length ? nodes : best), []);
}

/** How many members of groups the search looks at, which takes a few milliseconds. Nine voters never need that many. */
const effort = 500_000;

/**
 * The size of the smallest set of nodes without which no group has `count` left. No method is fast for all groups, so
 * with dozens of voters and many cut links the search may give up. The number is then too small, never too large.
 */
export function fewestToBreak(all: readonly Group[], count: number): number {
  const size = all.reduce((sum, { nodes }) => sum + nodes.length, 0);
  const lost = new Set<string>();
  let spent = 0;

  /** @param kept nodes whose loss an earlier branch has tried */
  const canBreak = (more: number, kept: readonly string[]): boolean => {
    const alive = all
      .filter(({ centre }) => !lost.has(centre))
      .map(({ centre, nodes }) => ({ centre, nodes: nodes.filter((node) => !lost.has(node)) }))
      .filter(({ nodes }) => nodes.length >= count);
    const tooLarge = alive.filter(({ nodes }) => nodes.length - more >= count);
    if (tooLarge.length > more || tooLarge.some(({ centre }) => kept.includes(centre))) return false;
    const next = tooLarge[0] ?? alive[0];
    if (next === undefined || spent > effort) return true;
    const others = tooLarge.length > 0 ? [] : next.nodes.filter((node) => node !== next.centre);
    const choices = [next.centre, ...others].filter((node) => !kept.includes(node));
    return choices.some((node, at) => {
      spent += size;
      lost.add(node);
      const breaks = canBreak(more - 1, [...kept, ...choices.slice(0, at)]);
      lost.delete(node);
      return breaks;
    });
  };

  let fewest = 0;
  while (!canBreak(fewest, [])) fewest++;
  return fewest;
}
