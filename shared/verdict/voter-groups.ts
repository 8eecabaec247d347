/**
 * A potential leader (`centre`) and the voters that it reaches directly. With cut links, a quorum must lie within one
 * such group.
 */
export interface VoterGroup {
  readonly centre: string;
  /** The group's voters, including the centre. */
  readonly nodes: readonly string[];
}

/**
 * Returns the surviving nodes of the group that is largest after the `lost` nodes fail. A group whose centre is lost
 * does not count.
 */
export function findLargestSurvivingGroup(groups: readonly VoterGroup[], lost: readonly string[]): readonly string[] {
  return groups
    .filter(({ centre }) => !lost.includes(centre))
    .map(({ nodes }) => nodes.filter((node) => !lost.includes(node)))
    .reduce<readonly string[]>((best, nodes) => (nodes.length > best.length ? nodes : best), []);
}

/** The search's budget, in group members visited, which takes a few milliseconds. Nine voters never exhaust it. */
const searchBudget = 500_000;

/**
 * Returns the smallest number of node failures after which no group has both its centre and `count` nodes left. The
 * search is exponential, so with dozens of voters and many cut links it may give up. The result is then too small,
 * never too large.
 */
export function countFailuresToBreakQuorum(groups: readonly VoterGroup[], count: number): number {
  const totalMembers = groups.reduce((sum, { nodes }) => sum + nodes.length, 0);
  const lost = new Set<string>();
  let budgetSpent = 0;

  /**
   * Whether at most `failuresLeft` further failures can break every group.
   * @param alreadyTried nodes whose loss an earlier branch has tried, and that therefore survive in this branch
   */
  const canBreak = (failuresLeft: number, alreadyTried: readonly string[]): boolean => {
    const intactGroups = groups
      .filter(({ centre }) => !lost.has(centre))
      .map(({ centre, nodes }) => ({ centre, nodes: nodes.filter((node) => !lost.has(node)) }))
      .filter(({ nodes }) => nodes.length >= count);
    // These groups keep `count` nodes even after all remaining failures, so only the loss of their centre can break
    // them.
    const oversizedGroups = intactGroups.filter(({ nodes }) => nodes.length - failuresLeft >= count);
    if (oversizedGroups.length > failuresLeft || oversizedGroups.some(({ centre }) => alreadyTried.includes(centre)))
      return false;
    // Pick one group that is still intact, and try each failure that could help to break it.
    const target = oversizedGroups[0] ?? intactGroups[0];
    if (target === undefined) return true;
    // Giving up counts as success, which errs towards too few failures.
    if (budgetSpent > searchBudget) return true;
    const otherMembers = oversizedGroups.length > 0 ? [] : target.nodes.filter((node) => node !== target.centre);
    const choices = [target.centre, ...otherMembers].filter((node) => !alreadyTried.includes(node));
    return choices.some((node, index) => {
      budgetSpent += totalMembers;
      lost.add(node);
      const breaks = canBreak(failuresLeft - 1, [...alreadyTried, ...choices.slice(0, index)]);
      lost.delete(node);
      return breaks;
    });
  };

  // Try ever larger numbers of failures, until one is enough.
  let fewest = 0;
  while (!canBreak(fewest, [])) fewest++;
  return fewest;
}
