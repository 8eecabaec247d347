import { changeSettleMs } from '../../../shared/incident/onset.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { findFailureTimeoutMs } from '../../../shared/verdict/failure-timeout.ts';
import { labWords } from '../words.ts';

const words = labWords.incident;

/** A timer runs from the leader's last heartbeat, which can be a third of the timer before the fault. */
const earliestShare = 0.6;

/**
 * Explains the wait for a takeover by the timer that the servers report. Null if they report none, or the takeover was
 * too early for it.
 */
export function explainWait(lab: Pick<LabView, 'databases'>, database: DatabaseView, waitMs: number): string | null {
  const { short, traits, promotedBy } = database;
  const timerMs = findFailureTimeoutMs(lab, database);
  if (timerMs === null || waitMs < earliestShare * timerMs) return null;
  const timer = words.timerOf(traits.forecast?.timeoutName ?? words.defaultTimerName, promotedBy ?? short);
  const longestWaitMs = timerMs + (traits.electionSpread ?? timerMs) + changeSettleMs;
  const explanation = (waitMs <= longestWaitMs ? words.waitedForTimer : words.longerThanTimer)(timer, timerMs);
  const defaultMs = traits.forecast?.defaultTimeoutMs ?? timerMs;
  return defaultMs === timerMs ? explanation : `${explanation} ${words.timerDefault(defaultMs)}`;
}
