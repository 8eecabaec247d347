import { hasElections } from '../model/replication.ts';
import type { DatabaseView } from '../model/database.ts';
import { listReplicatingStandbys } from './activity.ts';
import { getTally } from './quorum.ts';

/**
 * Lists the nodes whose replica of a database works. With elections, these are the voters that count for the quorum.
 * Otherwise they are the primaries, and the standbys that apply the primary's writes, even if they would never be
 * promoted.
 */
export function listWorkingNodes(database: DatabaseView): readonly string[] {
  const { voting, leaders } = getTally(database);
  if (hasElections(database)) return voting;
  const applyingStandbys = listReplicatingStandbys(database).filter(
    ({ impaired, sync }) => sync?.paused !== true && impaired?.cause !== 'behind' && impaired?.cause !== 'blocked',
  );
  return [...leaders, ...applyingStandbys.map(({ node }) => node)];
}
