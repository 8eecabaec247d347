import type { DatabaseView } from '../../../../shared/model/database.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { NodeStatusReport } from './database-view.ts';

/** The view of a database, and the status lines from which it was built. */
interface ReportedDatabase {
  readonly view: DatabaseView;
  readonly reports: readonly NodeStatusReport[];
}

/**
 * Adjusts the view of a database for its relation to a failover manager's coordination store (such as Patroni's etcd),
 * which is another database of the lab. The database may be that store, or may depend on it for promotions.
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
  return { ...view, predictions: [...(view.predictions ?? []), { without: [leader], fails }] };
}

/**
 * Adjusts the view of a database for a primary that reports `failsafe`. In that mode, a lost quorum of the store
 * (`promotedBy.needs`) only stops promotions, and the primary needs to reach every node instead.
 */
function applyFailsafeMode({ view }: ReportedDatabase, allDatabases: readonly ReportedDatabase[]): DatabaseView {
  const isLost = (id: string) => allDatabases.some((one) => one.view.id === id && getTally(one.view).state === 'lost');
  const inFailsafe = allDatabases
    .filter((one) => one.view.promotionNeeds?.some(isLost) === true && isInFailsafe(one))
    .map((one) => one.view);
  if (inFailsafe.some(({ promotionNeeds }) => promotionNeeds?.includes(view.id)))
    return { ...view, withoutQuorum: 'freezes' };
  if (!inFailsafe.includes(view)) return view;
  const fails = `In failsafe mode, ${view.short} needs every node`;
  return { ...view, predictions: view.replicas.map(({ node }) => ({ without: [node], fails })) };
}

function isInFailsafe({ view, reports }: ReportedDatabase): boolean {
  const { leader } = getTally(view);
  return reports.some(({ name, answers, report }) => name === leader && answers && report?.failsafe === true);
}
