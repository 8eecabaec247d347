import { voteNeed } from './database-needs.ts';
import type { Tally } from '../model/quorum.ts';
import { marginOf, obstaclesOf } from './needs.ts';
import { majorityOf } from './votes.ts';

/** Whether enough votes are left without these nodes. Unlike `canWrite`, this is not about clients. */
export const keepsQuorum = (votes: Pick<Tally, 'voting' | 'needed' | 'voters'>, lost: readonly string[]): boolean =>
  obstaclesOf([voteNeed('', votes)], lost).length === 0;

/** The votes of a database after a member has joined or left. */
export interface Resized {
  readonly voters: number;
  readonly needed: number;
  /** The voters that work. */
  readonly left: number;
  readonly hasQuorum: boolean;
  readonly canLose: number;
}

/** With one more voter, which works. */
export const afterJoining = ({ voters, voting }: Tally): Resized => resized(voters + 1, [...voting, '(new)']);

/** If the server of the node was recreated, the old one is listed, too. Both are removed. */
export function afterLeaving({ voters, voting, members }: Tally, node: string): Resized {
  const own = members.filter((name) => name === node).length;
  return resized(
    voters - own,
    voting.filter((name) => name !== node),
  );
}

function resized(voters: number, voting: readonly string[]): Resized {
  const votes = { voters, voting, needed: majorityOf(voters) };
  const canLose = marginOf([voteNeed('', votes)]);
  return { voters, needed: votes.needed, left: voting.length, hasQuorum: keepsQuorum(votes, []), canLose };
}
