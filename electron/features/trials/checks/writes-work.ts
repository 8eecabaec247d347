import type { Millis } from '../../../../shared/model/observed.ts';
import type { History } from '../history.ts';
import { acknowledgedAt, shortestPause } from './pauses.ts';

/** How long writes must be acknowledged without a pause to count as working. */
export const steadyTime = 2000;

/**
 * The definition of "writes work" that all trials share: writes sent after `since` have been acknowledged for
 * {@link steadyWritesMs} without a pause, and the newest result is an acknowledgement. Single writes may fail in
 * between, as they do on a lossy link.
 */
export function writesWork(history: History, since: Millis, now: Millis): boolean {
  const newest = history.writes.findLast(({ result }) => result !== null);
  const times = acknowledgedAt(history, since);
  const lastAcknowledgedAt = times.at(-1);
  const pauseThresholdMs = shortestPause(history);
  if (
    newest?.result !== 'acknowledged' ||
    lastAcknowledgedAt === undefined ||
    now - lastAcknowledgedAt > pauseThresholdMs
  )
    return false;
  const streakStartedAt =
    times.findLast((time, index) => time - (times[index - 1] ?? -Infinity) > pauseThresholdMs) ?? lastAcknowledgedAt;
  return lastAcknowledgedAt - streakStartedAt >= steadyTime;
}
