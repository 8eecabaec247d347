/**
 * A potential leader, called the centre, and the voters that it reaches directly. With cut links, a quorum must lie
 * within one such group.
 */
export interface VoterGroup {
  readonly centre: string;
  /** The group's voters, including the centre. */
  readonly nodes: readonly string[];
}

/**
 * Returns the surviving nodes of the group that is largest after `lostNodes` fail. A group whose centre is lost does
 * not count.
 */
export function findLargestSurvivingGroup(
  groups: readonly VoterGroup[],
  lostNodes: readonly string[],
): readonly string[] {
  return groups
    .filter(({ centre }) => !lostNodes.includes(centre))
    .map(({ nodes }) => nodes.filter((node) => !lostNodes.includes(node)))
    .reduce<readonly string[]>((largest, nodes) => (nodes.length > largest.length ? nodes : largest), []);
}

/** How many group members the search may visit, which takes a few milliseconds. Nine voters never exhaust it. */
const searchBudget = 500_000;

/**
 * Returns the smallest number of node failures that *break* every group: it loses its centre, or has fewer than
 * `quorumSize` nodes left. The search is exponential, so with dozens of voters and many cut links it may give up. The
 * result is then too small, never too large.
 */
export function countFailuresToBreakQuorum(groups: readonly VoterGroup[], quorumSize: number): number {
  const totalMembers = groups.reduce((sum, { nodes }) => sum + nodes.length, 0);
  const lostNodes = new Set<string>();
  let budgetSpent = 0;

  /**
   * Whether at most `failuresLeft` further failures can break every group.
   * @param alreadyTried nodes whose loss an earlier branch has tried, and that therefore survive in this branch
   */
  const canBreak = (failuresLeft: number, alreadyTried: readonly string[]): boolean => {
    const intactGroups = groups
      .filter(({ centre }) => !lostNodes.has(centre))
      .map(({ centre, nodes }) => ({ centre, nodes: nodes.filter((node) => !lostNodes.has(node)) }))
      .filter(({ nodes }) => nodes.length >= quorumSize);
    // These groups keep `quorumSize` nodes even after all remaining failures, so only the loss of their centre can
    // break them.
    const oversizedGroups = intactGroups.filter(({ nodes }) => nodes.length - failuresLeft >= quorumSize);
    if (oversizedGroups.length > failuresLeft || oversizedGroups.some(({ centre }) => alreadyTried.includes(centre)))
      return false;
    // Pick one group that is still intact, and try each failure that could help to break it.
    const groupToBreak = oversizedGroups[0] ?? intactGroups[0];
    if (groupToBreak === undefined) return true;
    // Giving up counts as success, which errs towards too few failures.
    if (budgetSpent > searchBudget) return true;
    const otherMembers =
      oversizedGroups.length > 0 ? [] : groupToBreak.nodes.filter((node) => node !== groupToBreak.centre);
    const candidateFailures = [groupToBreak.centre, ...otherMembers].filter((node) => !alreadyTried.includes(node));
    return candidateFailures.some((node, index) => {
      budgetSpent += totalMembers;
      lostNodes.add(node);
      const isBroken = canBreak(failuresLeft - 1, [...alreadyTried, ...candidateFailures.slice(0, index)]);
      lostNodes.delete(node);
      return isBroken;
    });
  };

  // Try ever larger numbers of failures, until one is enough.
  let failureCount = 0;
  while (!canBreak(failureCount, [])) failureCount++;
  return failureCount;
}
