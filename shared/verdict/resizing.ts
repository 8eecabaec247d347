import { quorumRequirement } from './database-requirements.ts';
import type { Tally } from '../model/quorum.ts';
import { computeMargin, listObstacles } from './write-requirements.ts';
import { getMajority } from './votes.ts';

/**
 * Whether enough votes remain after the `lost` nodes fail. Unlike `canWrite`, this ignores whether clients can write.
 */
export const keepsQuorum = (votes: Pick<Tally, 'voting' | 'needed' | 'voters'>, lost: readonly string[]): boolean =>
  listObstacles([quorumRequirement('', votes)], lost).length === 0;

/** The votes of a database after a member has joined or left. */
export interface ResizedQuorum {
  readonly voters: number;
  readonly needed: number;
  /** The number of voters that work. */
  readonly workingVoters: number;
  readonly hasQuorum: boolean;
  readonly canLose: number;
}

/** Computes the votes after one more working voter has joined. */
export const getQuorumAfterJoin = ({ voters, voting }: Tally): ResizedQuorum =>
  computeResizedQuorum(voters + 1, [...voting, '(new)']);

/**
 * Computes the votes after a node has left. If the node's server was recreated, the old server is still listed as a
 * second voter, and both are removed.
 */
export function getQuorumAfterLeave({ voters, voting, members }: Tally, node: string): ResizedQuorum {
  const removedVoters = members.filter((name) => name === node).length;
  return computeResizedQuorum(
    voters - removedVoters,
    voting.filter((name) => name !== node),
  );
}

function computeResizedQuorum(voters: number, voting: readonly string[]): ResizedQuorum {
  const votes = { voters, voting, needed: getMajority(voters) };
  const canLose = computeMargin([quorumRequirement('', votes)]);
  return { voters, needed: votes.needed, workingVoters: voting.length, hasQuorum: keepsQuorum(votes, []), canLose };
}
