import { mayBeActive } from '../../../../../shared/verdict/activity.ts';
import type { Impairment, Outage, Replica } from '../../../../../shared/model/database.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { unknownCause } from '../../../../core/recipes/causes.ts';
import { noSpace } from '../ovsdb/server-log.ts';

/** Milliseconds after which an active server that does not respond counts as hanging. A busy machine responds late. */
const hangsAfter = 5000;

/** What was measured of one copy. */
export interface CopyFacts {
  /** Short name of the database, e.g. `OVN NB`. */
  readonly short: string;
  /** Number of rows that it has lacked for longer than replication takes; 0 if it keeps up. */
  readonly lagging: number;
  /** Why its last write failed. Null if it succeeded, or if that is not known. */
  readonly failedWrite: Quote | null;
  readonly isDiskFull: boolean;
}

/** Why a copy that responds cannot be used, though its server reports no problem. Null if there is no known reason. */
export function syncImpairment({ node, leads, sync, cut }: Replica, facts: CopyFacts): Impairment | null {
  const { short, lagging, failedWrite } = facts;
  const isFull = leads !== null && facts.isDiskFull;
  // The failure stays the last line of the log until a client writes again, also when there is room by now.
  const failed = leads === true && (isFull || failedWrite?.text.includes(noSpace) === false) ? failedWrite : null;
  if (failed !== null || isFull) {
    // A backup that cannot write stops replicating and calls itself active.
    const role = failed === null ? '' : ' If it was a backup before, make it a backup again.';
    return {
      cause: 'cannot-write',
      message: `${node} cannot write to ${short}${isFull ? ': disk full' : ''}`,
      ...(isFull ? { fix: `Free space on ${node}.${role}` } : unknownCause()),
      ...(failed === null ? {} : { quote: failed }),
    };
  }
  // A disconnected backup has a warning with that cause.
  if (leads !== false || lagging === 0 || cut === true) return null;
  const rows = `${lagging} ${lagging === 1 ? 'row' : 'rows'}`;
  return {
    cause: 'behind',
    message: `${short} on ${node} is ${rows} behind${sync === undefined || sync.node === null ? '' : ` ${sync.node}`} and does not catch up`,
    ...unknownCause(`Check the network and the load of ${node}.`),
  };
}

/**
 * Why clients cannot write although one copy is active: it cannot write either, or does not respond. Null if they can.
 */
export function syncOutage(replicas: readonly Replica[], now: Millis): Outage | null {
  const active = replicas.filter(({ answers, leads }) => answers && leads === true);
  const [first] = active;
  if (first !== undefined) {
    const isBroken = active.every(({ impaired }) => impaired !== undefined);
    return isBroken && first.impaired !== undefined ? { why: first.impaired.message } : null;
  }
  const hung = replicas.find(
    (replica) => mayBeActive(replica) && replica.asking !== true && now - (replica.observedAt ?? now) > hangsAfter,
  );
  return hung === undefined ? null : { why: `${hung.node} is active, but does not respond` };
}
