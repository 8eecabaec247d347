import type { DatabaseView } from '../model/database.ts';
import type { Replica } from '../model/replica.ts';
import { listPromotionQuorums } from './manager-quorum.ts';
import { getTally } from './quorum.ts';
import { listObstacles, unsatisfiable, type WriteRequirement } from './write-requirements.ts';

// One failed source is not the state of a lab. Where the servers' own reports do not settle whether writes work, the
// client's test write does (docs/contributing/diagnosis.md).

/** Whether a server may well be working, although its status cannot be read. */
export const isSilent = ({ kind, answers, cut, foreign }: Replica): boolean =>
  kind === 'unknown' && !answers && cut !== true && foreign !== true;

/**
 * Whether a database only seems unable to accept writes because the status of some servers cannot be read. False while
 * a first response is outstanding, and if even those servers would not make a quorum.
 */
export function isStatusInDoubt(database: DatabaseView): boolean {
  const { state, asking, members, answering, needed } = getTally(database);
  const silentServers = database.replicas.filter(isSilent);
  if (state === 'quorum' || state === 'split' || asking || silentServers.length === 0) return false;
  return state !== 'lost' || answering + silentServers.filter(({ node }) => members.includes(node)).length >= needed;
}

/** Lists the databases whose failover manager depends on this one, e.g. on Corosync's membership or on etcd. */
export const listManagedDatabases = (
  database: DatabaseView,
  databases: readonly DatabaseView[],
): readonly DatabaseView[] => databases.filter((one) => listPromotionQuorums(one, databases).includes(database));

const doesTestWriteWork = (database: DatabaseView): boolean =>
  database.clientCheck?.works === true &&
  database.outage === undefined &&
  (getTally(database).state === 'quorum' || isStatusInDoubt(database));

/**
 * Whether clients are seen to write, whatever the status of this database says. Clients do not write to the database of
 * a failover manager, so the databases that it manages decide for it.
 */
export function doClientsWrite(database: DatabaseView, databases: readonly DatabaseView[]): boolean {
  const managed = listManagedDatabases(database, databases);
  return (managed.length > 0 ? managed : [database]).every(doesTestWriteWork);
}

/**
 * Removes the obstacles that a working client disproves. Nothing can then be forecast for their database, so each
 * becomes an obstacle of the cause `unknown` to the loss of any of its nodes.
 */
export function applyClientResult(
  requirements: readonly WriteRequirement[],
  database: DatabaseView,
  { databases }: { readonly databases: readonly DatabaseView[] },
): readonly WriteRequirement[] {
  if (getTally(database).asking || !doClientsWrite(database, databases)) return requirements;
  const isManagerDatabase = listManagedDatabases(database, databases).length > 0;
  const isInDoubt = isStatusInDoubt(database);
  const isDisproved = (requirement: WriteRequirement) =>
    (isInDoubt || (isManagerDatabase && requirement.cause !== 'electing')) &&
    listObstacles([requirement], /* lostNodes */ []).length > 0;
  return requirements.flatMap((requirement) => {
    if (!isDisproved(requirement)) return requirement;
    const hasLostQuorum = requirement.cause === 'no-quorum' ? `${database.short} has no quorum` : requirement.why;
    const why = isInDoubt ? `The state of ${database.short} is not known` : hasLostQuorum;
    return database.replicas.map(({ node }): WriteRequirement => ({
      cause: 'unknown',
      why,
      isUncertain: true,
      ...unsatisfiable,
      appliesOnlyIfLost: [node],
    }));
  });
}
