import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { findFailureTimeoutMs } from '../../../shared/verdict/failure-timeout.ts';
import { labWords } from '../words.ts';

const words = labWords.incident;

/** A timer runs from the leader's last heartbeat, which can be a third of the timer before the fault. */
const earliestShare = 0.6;

/** After its timer, a takeover needs this share of it for the election or promotion, or `minTakeoverMs`. */
const takeoverShare = 0.15;
const minTakeoverMs = 1000;

/** The timer after which a database gets another leader. */
export interface FailoverTimer {
  readonly name: string;
  readonly ms: number;
  /** The longest random time that a server adds to it. */
  readonly spreadMs: number;
}

/** Returns the timer that the servers of a database report, or null if they report none. */
export function findFailoverTimer(lab: Pick<LabView, 'databases'>, database: DatabaseView): FailoverTimer | null {
  const { short, traits, promotedBy } = database;
  const ms = findFailureTimeoutMs(lab, database);
  if (ms === null) return null;
  const name = words.timerOf(traits.forecast?.timeoutName ?? words.defaultTimerName, promotedBy ?? short);
  return { name, ms, spreadMs: hasElections(database) ? (traits.electionSpread ?? ms) : 0 };
}

/** Explains a wait for a takeover by its timer. Null if there is none, or the wait was too short or too long for it. */
export function explainWait(lab: Pick<LabView, 'databases'>, database: DatabaseView, waitMs: number): string | null {
  const timer = findFailoverTimer(lab, database);
  if (timer === null) return null;
  const { name, ms, spreadMs } = timer;
  const takeoverMs = Math.max(minTakeoverMs, takeoverShare * ms);
  if (waitMs < earliestShare * ms || waitMs > ms + spreadMs + takeoverMs) return null;
  const defaultMs = database.traits.forecast?.defaultTimeoutMs ?? ms;
  return [
    words.waitedForTimer(name, ms),
    ...(waitMs > ms + Math.min(takeoverMs, spreadMs / 2) && spreadMs > 0 ? [words.timerSpread(spreadMs)] : []),
    ...(defaultMs === ms ? [] : [words.timerDefault(defaultMs)]),
  ].join(' ');
}
