import { hasVotes, type DatabaseView } from '../model/database.ts';
import { inSync } from './activity.ts';
import { tallyOf } from './quorum.ts';

/**
 * Lists the nodes whose replica of a database works: the voters that count for the quorum or, without votes, the
 * primaries and the standbys that apply their writes. A standby that would not be promoted (`passedOver`) still works.
 */
export function workingNodes(database: DatabaseView): readonly string[] {
  const { voting, leaders } = tallyOf(database);
  if (hasVotes(database)) return voting;
  const applying = inSync(database).filter(
    ({ impaired, sync }) => sync?.paused !== true && impaired?.cause !== 'behind' && impaired?.cause !== 'blocked',
  );
  return [...leaders, ...applying.map(({ node }) => node)];
}
