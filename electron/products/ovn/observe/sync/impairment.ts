import { mayBeActive } from '../../../../../shared/verdict/activity.ts';
import type { Impairment, DatabaseOutage, Replica } from '../../../../../shared/model/database.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import { noSpaceReason } from '../ovsdb/server-log.ts';

/**
 * The time after which an active server that does not respond counts as hung. It is long, because a busy machine
 * responds late.
 */
const hangThresholdMs = 5000;

/** What the observer has measured of one replica of an active-backup database. */
export interface SyncReplicaMeasurements {
  /** The short name of the database, e.g. `OVN NB`. */
  readonly databaseName: string;
  /** The number of rows that the replica has lacked for longer than replication takes; 0 if it keeps up. */
  readonly laggingRows: number;
  /** The log line that says why the replica's last write failed. Null if no failure is known. */
  readonly failedWrite: Quote | null;
  readonly isDiskFull: boolean;
}

/**
 * Diagnoses why a responding replica of an active-backup database cannot be used, although its server reports no
 * problem: it cannot write, or does not catch up. Returns null if there is no known reason.
 */
export function diagnoseSyncImpairment(
  { node, leads, sync, cut }: Replica,
  measurements: SyncReplicaMeasurements,
): Impairment | null {
  const { databaseName, laggingRows, failedWrite } = measurements;
  const isRoleKnown = leads !== null;
  const isActive = leads === true;
  const isBackup = leads === false;
  const isDiskFull = isRoleKnown && measurements.isDiskFull;
  const hasFailedForOtherReason = failedWrite?.text.includes(noSpaceReason) === false;
  // The log still ends with a "no space" failure after space was freed, until a client writes again. So that failure
  // only counts while the disk is full.
  const isFailureCurrent = isDiskFull || hasFailedForOtherReason;
  const writeFailure = isActive && isFailureCurrent ? failedWrite : null;
  if (writeFailure !== null || isDiskFull) {
    // A backup that cannot write stops replicating and reports itself as active, so this server may have been a backup.
    const roleAdvice = writeFailure === null ? '' : ' If it was a backup before, make it a backup again.';
    return {
      cause: 'cannot-write',
      message: `${node} cannot write to ${databaseName}${isDiskFull ? ': disk full' : ''}`,
      ...(isDiskFull ? { fix: `Free space on ${node}.${roleAdvice}` } : adviseUnknownCause()),
      ...(writeFailure === null ? {} : { quote: writeFailure }),
    };
  }
  // A backup on a cut node already has a warning about the cut.
  if (!isBackup || laggingRows === 0 || cut === true) return null;
  const sourceSuffix = sync === undefined || sync.node === null ? '' : ` ${sync.node}`;
  const rows = `${laggingRows} ${laggingRows === 1 ? 'row' : 'rows'}`;
  return {
    cause: 'behind',
    message: `${databaseName} on ${node} is ${rows} behind${sourceSuffix} and does not catch up`,
    ...adviseUnknownCause(`Check the network and the load of ${node}.`),
  };
}

/**
 * Diagnoses why clients cannot write although a server is active: it cannot write to its disk, or does not respond.
 * Returns null if neither is the case.
 */
export function diagnoseSyncOutage(replicas: readonly Replica[], now: Millis): DatabaseOutage | null {
  const activeReplicas = replicas.filter(({ answers, leads }) => answers && leads === true);
  const [firstActive] = activeReplicas;
  if (firstActive !== undefined) {
    const areAllImpaired = activeReplicas.every(({ impaired }) => impaired !== undefined);
    return areAllImpaired && firstActive.impaired !== undefined ? { why: firstActive.impaired.message } : null;
  }
  const hung = replicas.find(
    (replica) => mayBeActive(replica) && replica.asking !== true && now - (replica.observedAt ?? now) > hangThresholdMs,
  );
  return hung === undefined ? null : { why: `${hung.node} is active, but does not respond` };
}
