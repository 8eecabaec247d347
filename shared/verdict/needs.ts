import { fewestToBreak, largestLeft, type Group } from './groups.ts';

/**
 * What keeps clients from writing.
 * - `no-quorum`: too few votes. `electing`: enough votes, but no leader yet.
 * - `no-active`, `split`: no copy takes the writes, or several do.
 * - `outage`: see `DatabaseView.outage`. `unconfirmed`: too few backups confirm commits.
 * - `by-hand`: somebody has to promote a copy. `no-successor`: no copy can be promoted. `no-promotion`: the manager has
 *   no quorum.
 * - `bad-successor`: the copy that takes over lacks writes, or refuses clients.
 * - `predicted`: the manager says so. `part`: see `NeededPart`. `entry`: see `NodeView.entry`.
 * - `unknown`: not observed yet.
 */
export type Cause =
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
  | 'entry'
  | 'unknown';

/** Why clients cannot write. */
export interface Obstacle {
  readonly cause: Cause;
  /** One sentence without a full stop. */
  readonly why: string;
  /** Id of the database that it is about. */
  readonly database?: string;
  /** It depends on which copy is elected or promoted, so writes may also work. */
  readonly maybe?: true;
}

/**
 * One condition for writes: `count` of the nodes in `among` are left. Every rule has this form, so that the margin
 * needs no search through all sets of nodes.
 */
export interface Need extends Obstacle {
  readonly among: readonly string[];
  /** At least 1. */
  readonly count: number;
  /** It only applies if all of these are lost. */
  readonly when?: readonly string[];
  /** It does not apply if this node is lost, too. That is never one of `among` or `when`. */
  readonly unless?: string;
  /**
   * Where links are cut, the nodes only count together: `count` are left in one of these, and so is its centre. Such a
   * need has no `when`.
   */
  readonly groups?: readonly Group[];
}

/** The part of a need that no nodes can meet. */
export const impossible = { among: [], count: 1 } as const;

/** What stands in the way without these nodes, in the order of the needs. */
export function obstaclesOf(needs: readonly Need[], lost: readonly string[]): readonly Obstacle[] {
  const isLost = (node: string) => lost.includes(node);
  return needs.flatMap(({ among, count, when = [], unless, groups, ...obstacle }) => {
    const applies = when.every(isLost) && (unless === undefined || !isLost(unless));
    const left = groups === undefined ? among.filter((node) => !isLost(node)) : largestLeft(groups, lost);
    return applies && left.length < count ? [obstacle] : [];
  });
}

/**
 * The largest k for which no set of up to k nodes is an obstacle. 0 also if there is one already, and infinite if no
 * set is.
 * @param kept nodes that are never lost
 */
export function marginOf(needs: readonly Need[], kept: readonly string[] = []): number {
  const fewestLost = needs.map(({ among, count, when = [], groups }) => {
    if (groups !== undefined) return fewestToBreak(groups, count);
    const left = among.filter((node) => !when.includes(node));
    const isSafe =
      when.some((node) => kept.includes(node)) || left.filter((node) => kept.includes(node)).length >= count;
    return isSafe ? Infinity : new Set(when).size + Math.max(0, left.length - count + 1);
  });
  return Math.max(0, Math.min(...fewestLost) - 1);
}
