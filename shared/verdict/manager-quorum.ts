import type { DatabaseView } from '../model/database.ts';
import { hasElections } from '../model/replication.ts';
import { getTally } from './quorum.ts';

/**
 * Lists the databases whose quorum the failover manager of `database` needs in order to promote, such as etcd or the
 * manager's own membership. Empty if it has no failover manager.
 */
export function listPromotionQuorums(
  { promotedBy, promotionNeeds }: DatabaseView,
  databases: readonly DatabaseView[],
): readonly DatabaseView[] {
  if (promotedBy === undefined) return [];
  return databases.filter(
    (one) => hasElections(one) && one.withoutQuorum !== 'continues' && promotionNeeds?.includes(one.id) !== false,
  );
}

/** Finds a database whose lost quorum keeps the failover manager of `database` from promoting. */
export const findLostPromotionQuorum = (
  database: DatabaseView,
  databases: readonly DatabaseView[],
): DatabaseView | undefined => listPromotionQuorums(database, databases).find((one) => getTally(one).state === 'lost');
