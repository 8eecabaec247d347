import { changeSettleMs } from '../../../shared/incident/onset.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import { labWords } from '../words.ts';

const words = labWords.incident;

/** A timer runs from the leader's last heartbeat, which can be a third of the timer before the fault. */
const earliestShare = 0.6;

/**
 * Explains the wait for a takeover by the timer that the servers report. Null if they report none, or the takeover was
 * too early for it.
 */
export function explainWait(database: DatabaseView, waitMs: number): string | null {
  const { short, traits, promotedBy } = database;
  const timerMs = database.electionTimer ?? database.failureTimeoutMs ?? null;
  if (timerMs === null || waitMs < earliestShare * timerMs) return null;
  const timer = words.timerOf(traits.forecast?.timeoutName ?? words.defaultTimerName, promotedBy ?? short);
  const longestWaitMs = timerMs + (traits.electionSpread ?? timerMs) + changeSettleMs;
  return (waitMs <= longestWaitMs ? words.waitedForTimer : words.longerThanTimer)(timer, timerMs);
}
