import { hasVotes, type DatabaseView } from '../model/database.ts';
import { listReplicatingBackups } from './activity.ts';
import { getTally } from './quorum.ts';

/**
 * Lists the nodes whose replica of a database works: the voters that count for the quorum or, without votes, the
 * primaries and the standbys that apply their writes. A standby that would not be promoted (`passedOver`) still works.
 */
export function listWorkingNodes(database: DatabaseView): readonly string[] {
  const { voting, leaders } = getTally(database);
  if (hasVotes(database)) return voting;
  const applying = listReplicatingBackups(database).filter(
    ({ impaired, sync }) => sync?.paused !== true && impaired?.cause !== 'behind' && impaired?.cause !== 'blocked',
  );
  return [...leaders, ...applying.map(({ node }) => node)];
}
