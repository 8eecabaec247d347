import { countFailuresToBreakQuorum, findLargestSurvivingGroup, type VoterGroup } from './voter-groups.ts';

/**
 * The kinds of obstacle that keep clients from writing.
 * - `no-quorum`: there are too few votes.
 * - `electing`: there are enough votes, but no leader yet.
 * - `no-active`: no replica accepts writes.
 * - `split`: several replicas accept writes.
 * - `outage`: the observer has found that clients cannot write.
 * - `unconfirmed`: too few standbys confirm commits.
 * - `by-hand`: somebody has to promote a replica.
 * - `no-successor`: no replica can be promoted.
 * - `no-promotion`: the failover manager has no quorum.
 * - `bad-successor`: the replica that takes over lacks writes, or refuses clients.
 * - `predicted`: the failover manager predicts that the failover fails.
 * - `part`: a program that applies writes is missing, such as northd.
 * - `restricted-client`: a client knows none of the remaining servers that could serve it.
 * - `entry`: the node through which all clients connect is down.
 * - `unknown`: nothing has been observed yet.
 */
export type ObstacleCause =
  | 'no-quorum'
  | 'electing'
  | 'no-active'
  | 'split'
  | 'outage'
  | 'unconfirmed'
  | 'by-hand'
  | 'no-successor'
  | 'no-promotion'
  | 'bad-successor'
  | 'predicted'
  | 'part'
  | 'restricted-client'
  | 'entry'
  | 'unknown';

/** Why clients cannot write. */
export interface WriteObstacle {
  readonly cause: ObstacleCause;
  /** One sentence without a full stop. */
  readonly why: string;
  /** Id of the database that it is about. */
  readonly database?: string;
  /** Set if the outcome depends on which replica is elected or promoted, or on which client writes. */
  readonly isUncertain?: true;
}

/**
 * One condition for writes: at least `minSurvivors` of the nodes in `nodes` must survive. The inherited fields describe
 * the obstacle that arises otherwise. Every rule has this form, so the margin can be computed without searching all
 * sets of nodes.
 */
export interface WriteRequirement extends WriteObstacle {
  readonly nodes: readonly string[];
  /** At least 1. */
  readonly minSurvivors: number;
  /** The requirement only applies if all of these nodes are lost. */
  readonly appliesOnlyIfLost?: readonly string[];
  /** The requirement does not apply if this node is lost. It is never one of `nodes` or `appliesOnlyIfLost`. */
  readonly appliesUnlessLost?: string;
  /**
   * Set if links are cut. Each group is a potential leader and the voters that it reaches. The survivors must then be
   * in one group, and include its potential leader. Such a requirement has no `appliesOnlyIfLost`.
   */
  readonly groups?: readonly VoterGroup[];
}

/** Spread this into a requirement that no set of nodes can meet. */
export const unsatisfiable = { nodes: [], minSurvivors: 1 } as const;

/** Lists the obstacles to writing if `lostNodes` fail, in the order of the requirements. */
export function listObstacles(
  requirements: readonly WriteRequirement[],
  lostNodes: readonly string[],
): readonly WriteObstacle[] {
  const isLost = (node: string) => lostNodes.includes(node);
  return requirements.flatMap(
    ({ nodes, minSurvivors, appliesOnlyIfLost = [], appliesUnlessLost, groups, ...obstacle }) => {
      const applies =
        appliesOnlyIfLost.every(isLost) && (appliesUnlessLost === undefined || !isLost(appliesUnlessLost));
      const survivors =
        groups === undefined ? nodes.filter((node) => !isLost(node)) : findLargestSurvivingGroup(groups, lostNodes);
      return applies && survivors.length < minSurvivors ? [obstacle] : [];
    },
  );
}

/**
 * Returns the margin: the largest k such that any k nodes can fail without violating a requirement. It is 0 if one is
 * violated already, and infinite if none can be.
 * @param infallibleNodes nodes that are assumed not to fail
 */
export function computeMargin(
  requirements: readonly WriteRequirement[],
  infallibleNodes: readonly string[] = [],
): number {
  // To violate a requirement, all of its `appliesOnlyIfLost` nodes must fail, and enough of `nodes` to leave fewer than
  // `minSurvivors`.
  const failuresToViolate = requirements.map(({ nodes, minSurvivors, appliesOnlyIfLost = [], groups }) => {
    if (groups !== undefined) return countFailuresToBreakQuorum(groups, minSurvivors);
    const survivors = nodes.filter((node) => !appliesOnlyIfLost.includes(node));
    // The requirement cannot be violated if that would need the failure of a node in `infallibleNodes`.
    const isSafe =
      appliesOnlyIfLost.some((node) => infallibleNodes.includes(node)) ||
      survivors.filter((node) => infallibleNodes.includes(node)).length >= minSurvivors;
    return isSafe ? Infinity : new Set(appliesOnlyIfLost).size + Math.max(0, survivors.length - minSurvivors + 1);
  });
  const fewestFatalFailures = Math.min(...failuresToViolate);
  return Math.max(0, fewestFatalFailures - 1);
}
