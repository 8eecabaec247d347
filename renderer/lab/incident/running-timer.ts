import type { AttributedFault } from '../../../shared/incident/acts.ts';
import { getLeadingRole } from '../../../shared/incident/takeovers.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import { labWords } from '../words.ts';
import { findFailoverTimer } from './explain-wait.ts';
import { findHitLeader } from './leadership.ts';

const words = labWords.incident;

/** A timer that "Now" shows while it runs. */
export interface RunningTimer {
  readonly name: string;
  readonly startedAt: Millis;
  readonly ms: number;
  /** What its expiry means. */
  readonly note: string;
}

/** A takeover that a timer holds up. */
export interface FailoverWait {
  readonly text: string;
  readonly timer: RunningTimer;
}

/** Remembers each database's failure timeout, since in some products only the leader reports it. */
export class KnownTimeouts {
  readonly #msByDatabase = new Map<string, number>();

  /** Returns the view with the last known timeout in each database that has no leader to report one. */
  complete(view: LabView): LabView {
    const databases = view.databases.map((database) => {
      if (database.failureTimeoutMs !== undefined) this.#msByDatabase.set(database.id, database.failureTimeoutMs);
      else if (getTally(database).leader !== null) this.#msByDatabase.delete(database.id);
      const failureTimeoutMs = this.#msByDatabase.get(database.id);
      return failureTimeoutMs === database.failureTimeoutMs || failureTimeoutMs === undefined
        ? database
        : { ...database, failureTimeoutMs };
    });
    return { ...view, databases };
  }
}

/**
 * Lists the databases that have lost their leader to a fault and will get another by themselves, each with its timer.
 * The database that clients write to comes first.
 */
export function listFailoverWaits(
  lab: LabView,
  faults: readonly AttributedFault[],
  events: readonly LabEvent[],
  writtenDatabase: string | undefined,
): readonly FailoverWait[] {
  // Without a quorum, or with a manager that has a fault of its own, the expiry of a timer may change nothing.
  const isBlocked =
    faults.some(({ kind }) => kind === 'warning') || lab.databases.some((one) => getTally(one).state === 'lost');
  if (isBlocked) return [];
  const findWait = (database: DatabaseView): readonly FailoverWait[] => {
    const timer = findFailoverTimer(lab, database);
    const isAutomatic = hasElections(database) || database.promotedBy !== undefined;
    const { state, leader } = getTally(database);
    const fault = faults.findLast((one) => {
      const hitLeader = one.act?.verb === 'stop' ? undefined : findHitLeader(database, events, one);
      // A leader that is cut off still claims its role.
      return hitLeader !== undefined && (state === 'no-leader' || leader === hitLeader);
    });
    if (timer === null || !isAutomatic || fault?.at == null) return [];
    return [
      {
        text: words.waitingFor(getLeadingRole(database), lab.databases.length === 1 ? null : database.short),
        timer: { name: timer.name, startedAt: fault.at, ms: timer.ms, note: words.failoverTimerNote },
      },
    ];
  };
  return lab.databases
    .toSorted((a, b) => Number(b.id === writtenDatabase) - Number(a.id === writtenDatabase))
    .flatMap(findWait);
}

/** Returns the time that the last node to come back has for catching up. Undefined if none is catching up. */
export function findRecoveryTimer({ recovering = [] }: LabView): RunningTimer | undefined {
  const [last] = recovering.toSorted((a, b) => b.until - a.until);
  return (
    last && {
      name: words.recoveryTimer,
      startedAt: last.since,
      ms: last.until - last.since,
      note: words.recoveryTimerNote,
    }
  );
}
