import type { DatabaseView } from '../../../../shared/model/database.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { NodeStatusReport } from './database-view.ts';

/** The view of a database, and the status lines from which it was built. */
interface ReportedDatabase {
  readonly view: DatabaseView;
  readonly reports: readonly NodeStatusReport[];
}

/**
 * Adjusts the view of a database for its relation to a coordination store: a database of the lab that a failover
 * manager needs for promotions, such as Patroni's etcd. The given database is either such a store, or a managed
 * database, which lists its store in `promotionNeeds`.
 */
export function applyManagerDependencies(
  database: ReportedDatabase,
  allDatabases: readonly ReportedDatabase[],
): DatabaseView {
  const view = applyFailsafeMode(database, allDatabases);
  const { outage, ...withoutOutage } = view;
  // An outage of the store is not a client outage, since clients do not write to it. The managed primary reports its
  // own outage.
  const isCoordinationStore = allDatabases.some((other) => other.view.promotionNeeds?.includes(view.id) === true);
  if (isCoordinationStore && outage !== undefined) return withoutOutage;
  const { leader } = getTally(view);
  const failingStore = allDatabases.find(
    (other) => view.promotionNeeds?.includes(other.view.id) && other.view.outage !== undefined,
  );
  if (failingStore === undefined || leader === null) return view;
  const fails = `${failingStore.view.short} refuses writes, so ${view.promotedBy} can promote nothing`;
  // Predict that writes fail if the leader is lost.
  return { ...view, predictions: [...(view.predictions ?? []), { without: [leader], fails }] };
}

/**
 * Adjusts the view of a database if a managed primary reports `failsafe` while its store has no quorum.
 * For the store, the lost quorum then only stops promotions, and not writes.
 * For the managed database, the primary must reach every node, so the loss of any node stops writes.
 */
function applyFailsafeMode({ view }: ReportedDatabase, allDatabases: readonly ReportedDatabase[]): DatabaseView {
  const hasLostQuorum = (id: string) =>
    allDatabases.some((one) => one.view.id === id && getTally(one.view).state === 'lost');
  const viewsInFailsafe = allDatabases
    .filter((one) => one.view.promotionNeeds?.some(hasLostQuorum) === true && isInFailsafe(one))
    .map((one) => one.view);
  const isTheirStore = viewsInFailsafe.some(({ promotionNeeds }) => promotionNeeds?.includes(view.id));
  if (isTheirStore) return { ...view, withoutQuorum: 'freezes' };
  if (!viewsInFailsafe.includes(view)) return view;
  const fails = `In failsafe mode, ${view.short} needs every node`;
  return { ...view, predictions: view.replicas.map(({ node }) => ({ without: [node], fails })) };
}

function isInFailsafe({ view, reports }: ReportedDatabase): boolean {
  const { leader } = getTally(view);
  return reports.some(({ name, answers, report }) => name === leader && answers && report?.failsafe === true);
}
