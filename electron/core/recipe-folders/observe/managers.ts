import type { DatabaseView } from '../../../../shared/model/database.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { NodeStatusResult } from './database-view.ts';

/** The view of a database, and the status lines from which it was built. */
interface ReportedDatabase {
  readonly view: DatabaseView;
  readonly reports: readonly NodeStatusResult[];
}

/**
 * Adjusts the view of a database for its relation to a *coordination store*: a database of the lab that a failover
 * manager needs for promotions. For example, Patroni's PostgreSQL is a *managed* database, and lists its store, etcd,
 * in `promotionNeeds`. A store can fail in two ways:
 * - It loses its quorum. {@link applyFailsafeMode} handles that.
 * - It has an `outage`: it refuses writes although it has a leader. The store's view then hides the outage, and the
 *   managed database's view predicts that no failover will work.
 * A *prediction* tells the headline that writes would fail without certain nodes, and why.
 */
export function applyManagerDependencies(
  database: ReportedDatabase,
  allDatabases: readonly ReportedDatabase[],
): DatabaseView {
  const view = applyFailsafeMode(database, allDatabases);
  const { outage, ...viewWithoutOutage } = view;
  // The headline would take the store's `outage` to mean that clients cannot write, but they do not write to the store.
  // If their writes fail too, the managed primary reports its own outage.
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
 * Adjusts the view of a database whose store, or which itself as a store, has lost its quorum. Normally that stops the
 * writes to the managed database. In *failsafe mode*, its primary keeps accepting writes as long as it reaches every
 * node.
 * - The store gets `withoutQuorum: 'freezes'`, which means that its lost quorum only stops promotions, and not writes.
 * - The managed database gets a prediction for each node, that writes would fail without it.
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

/** Whether the primary of a managed database responds, and its status line says that it is in failsafe mode. */
function isInFailsafe({ view, reports }: ReportedDatabase): boolean {
  const { leader } = getTally(view);
  return reports.some(({ name, answers, report }) => name === leader && answers && report?.failsafe === true);
}
