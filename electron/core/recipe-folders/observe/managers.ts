import type { DatabaseView } from '../../../../shared/model/database.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { NodeStatusResult } from './database-view.ts';

/** The view of a database, and the status lines from which it was built. */
interface ReportedDatabase {
  readonly view: DatabaseView;
  readonly reports: readonly NodeStatusResult[];
}

/**
 * Adjusts the view of a database for its relation to a coordination store. A coordination store is a database of the
 * lab that a failover manager needs for promotions, such as Patroni's etcd. A managed database lists its store in
 * `promotionNeeds`.
 * - If the given database is a store, its outage is hidden.
 * - If it is managed and its store has an outage, the view predicts that no failover will work.
 */
export function applyManagerDependencies(
  database: ReportedDatabase,
  allDatabases: readonly ReportedDatabase[],
): DatabaseView {
  const view = applyFailsafeMode(database, allDatabases);
  const { outage, ...viewWithoutOutage } = view;
  // An outage of the store is not a client outage, since clients do not write to it. The managed primary reports its
  // own outage.
  const isCoordinationStore = allDatabases.some((other) => other.view.promotionNeeds?.includes(view.id) === true);
  if (isCoordinationStore && outage !== undefined) return viewWithoutOutage;
  const { leader } = getTally(view);
  const failingStore = allDatabases.find(
    (other) => view.promotionNeeds?.includes(other.view.id) && other.view.outage !== undefined,
  );
  if (failingStore === undefined || leader === null) return view;
  const { promotedBy: failoverManager } = view;
  const failureReason = `${failingStore.view.short} refuses writes, so ${failoverManager} can promote nothing`;
  const leaderLossPrediction = { without: [leader], fails: failureReason };
  return { ...view, predictions: [...(view.predictions ?? []), leaderLossPrediction] };
}

/**
 * Adjusts the view of a database for failsafe mode, in which a managed primary keeps accepting writes although its
 * store has no quorum.
 * - For that store, the lost quorum only stops promotions, and not writes.
 * - For the managed database, the primary must reach every node, so the loss of any node stops writes.
 */
function applyFailsafeMode({ view }: ReportedDatabase, allDatabases: readonly ReportedDatabase[]): DatabaseView {
  const hasLostQuorum = (id: string) =>
    allDatabases.some((other) => other.view.id === id && getTally(other.view).state === 'lost');
  const viewsInFailsafe = allDatabases
    .filter((other) => other.view.promotionNeeds?.some(hasLostQuorum) === true && isInFailsafe(other))
    .map((other) => other.view);
  const isStoreOfDatabaseInFailsafe = viewsInFailsafe.some(({ promotionNeeds }) => promotionNeeds?.includes(view.id));
  if (isStoreOfDatabaseInFailsafe) return { ...view, withoutQuorum: 'freezes' };
  if (!viewsInFailsafe.includes(view)) return view;
  const failureReason = `In failsafe mode, ${view.short} needs every node`;
  const nodeLossPredictions = view.replicas.map(({ node }) => ({ without: [node], fails: failureReason }));
  return { ...view, predictions: nodeLossPredictions };
}

function isInFailsafe({ view, reports }: ReportedDatabase): boolean {
  const { leader } = getTally(view);
  return reports.some(({ name, answers, report }) => name === leader && answers && report?.failsafe === true);
}
