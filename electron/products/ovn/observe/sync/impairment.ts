import { mayBeActive } from '../../../../../shared/verdict/activity.ts';
import type { Impairment, Replica } from '../../../../../shared/model/replica.ts';
import type { DatabaseOutage } from '../../../../../shared/model/database.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { plural } from '../../../../../shared/text/sentences.ts';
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
  /** How many of those rows only this replica has: it has accepted writes, or has missed deletions. */
  readonly surplusRows: number;
  /** The log line that says why the replica's last write failed. Null if no failure is known. */
  readonly failedWrite: Quote | null;
  readonly isDiskFull: boolean;
}

/**
 * Diagnoses why a responding replica of an active-backup database cannot be used, although its server reports no
 * problem: it cannot write, or else does not catch up. Returns null if there is no known reason, or while the replica's
 * role is unknown.
 */
export function diagnoseSyncImpairment(replica: Replica, measurements: SyncReplicaMeasurements): Impairment | null {
  const isRoleKnown = replica.leads !== null;
  if (!isRoleKnown) return null;
  return diagnoseFailingWrites(replica, measurements) ?? diagnoseLag(replica, measurements);
}

/** Diagnoses a replica that cannot write: its disk is full, or it is active and has logged a failed write. */
function diagnoseFailingWrites(
  { node, leads }: Replica,
  { databaseName, failedWrite, isDiskFull }: SyncReplicaMeasurements,
): Impairment | null {
  const isActive = leads === true;
  // True if a failed write was logged, and its reason is not "no space". False if none was logged.
  const hasFailedForOtherReason = failedWrite?.text.includes(noSpaceReason) === false;
  // A "no space" failure only counts while the disk is full. After space was freed, the log still ends with that
  // failure until a client writes again.
  const doesLoggedFailureStillApply = isDiskFull || hasFailedForOtherReason;
  // The logged failure, but only if it still applies and the server reports itself as active. Otherwise null.
  const activeServerFailure = isActive && doesLoggedFailureStillApply ? failedWrite : null;
  // Either that failure or a full disk is enough for a diagnosis.
  if (activeServerFailure === null && !isDiskFull) return null;
  // A backup whose write fails stops replicating and reports itself as active. So an active server with a logged
  // failure may be a former backup, and only such a server gets advice about its role.
  const roleAdvice = activeServerFailure === null ? '' : ' If it was a backup before, make it a backup again.';
  return {
    cause: 'cannot-write',
    message: `${node} cannot write to ${databaseName}${isDiskFull ? ': disk full' : ''}`,
    ...(isDiskFull ? { fix: `Free space on ${node}.${roleAdvice}` } : adviseUnknownCause()),
    ...(activeServerFailure === null ? {} : { quote: activeServerFailure }),
  };
}

/** Diagnoses a backup that lacks rows of the server that it replicates from. */
function diagnoseLag(
  { node, leads, sync, cut }: Replica,
  { databaseName, laggingRows, surplusRows }: SyncReplicaMeasurements,
): Impairment | null {
  const isBackup = leads === false;
  // A backup on a cut node already has a warning about the cut.
  if (!isBackup || laggingRows === 0 || cut === true) return null;
  const upstreamNode = sync?.node ?? null;
  const upstreamSuffix = upstreamNode === null ? '' : ` ${upstreamNode}`;
  const formatRows = (count: number) => `${count} ${plural(count, 'row', 'rows')}`;
  const difference =
    surplusRows === 0
      ? `is ${formatRows(laggingRows)} behind${upstreamSuffix}`
      : `has ${formatRows(surplusRows)} that ${upstreamNode ?? 'the active server'} lacks,`;
  return {
    cause: 'behind',
    message: `${databaseName} on ${node} ${difference} and does not catch up`,
    ...adviseUnknownCause(`Check the network and the load of ${node}.`),
  };
}

/**
 * Diagnoses why clients cannot write although a server is active. Returns null if there is no such reason.
 * - If active servers respond, there is an outage if all are impaired, which for an active server means that it cannot
 *   write to its disk.
 * - If none responds, there is an outage if one hangs.
 */
export function diagnoseSyncOutage(replicas: readonly Replica[], now: Millis): DatabaseOutage | null {
  const activeReplicas = replicas.filter(({ answers, leads }) => answers && leads === true);
  const [firstActive] = activeReplicas;
  if (firstActive !== undefined) {
    const areAllImpaired = activeReplicas.every(({ impaired }) => impaired !== undefined);
    return areAllImpaired && firstActive.impaired !== undefined ? { why: firstActive.impaired.message } : null;
  }
  const hung = replicas.find((replica) => isHungActiveServer(replica, now));
  return hung === undefined ? null : { why: `${hung.node} is active, but does not respond` };
}

/** Whether a server on a running node was active at its last response (`mayBeActive`), and has been silent too long. */
function isHungActiveServer(replica: Replica, now: Millis): boolean {
  const msSinceLastResponse = now - (replica.observedAt ?? now);
  return mayBeActive(replica) && replica.asking !== true && msSinceLastResponse > hangThresholdMs;
}
