import { buildQuorumRequirement } from './database-requirements.ts';
import type { Tally } from '../model/quorum.ts';
import { listObstacles } from './write-requirements.ts';
import { getMajority } from './votes.ts';

/** A stand-in for a name that does not affect the results. */
const anyDatabaseName = '';

/** Whether enough voters remain after `lostNodes` fail. Clients may still be unable to write for other reasons. */
export const keepsQuorum = (
  tally: Pick<Tally, 'voting' | 'needed' | 'voters'>,
  lostNodes: readonly string[],
): boolean => listObstacles([buildQuorumRequirement(anyDatabaseName, tally)], lostNodes).length === 0;

/** The quorum of a database after a member has left. */
export interface ResizedQuorum {
  readonly voters: number;
  readonly needed: number;
  readonly workingVoterCount: number;
  readonly hasQuorum: boolean;
}

/**
 * Computes the quorum after a node has left. If the node's server was recreated, the old server is still listed as a
 * second voter, and both are removed.
 */
export function getQuorumAfterLeave(tally: Tally, node: string): ResizedQuorum {
  const { voters: voterCount, voting: workingVoterNodes, members: allVoterNodes } = tally;
  const removedVoterCount = allVoterNodes.filter((name) => name === node).length;
  return computeResizedQuorum(
    voterCount - removedVoterCount,
    workingVoterNodes.filter((name) => name !== node),
  );
}

function computeResizedQuorum(voterCount: number, workingVoterNodes: readonly string[]): ResizedQuorum {
  const tally = { voters: voterCount, voting: workingVoterNodes, needed: getMajority(voterCount) };
  return {
    voters: voterCount,
    needed: tally.needed,
    workingVoterCount: workingVoterNodes.length,
    hasQuorum: keepsQuorum(tally, []),
  };
}
