import type { Millis } from '../../../../shared/model/observed.ts';
import type { History } from '../history.ts';
import { acknowledgedAt, shortestPause } from './pauses.ts';

/** Milliseconds for which writes must be acknowledged without a pause. */
export const steadyTime = 2000;

/**
 * Whether writes work, as every trial means it: those sent after `since` have been acknowledged for {@link steadyTime}
 * without a pause, and the newest result is an acknowledgement. Single writes may fail in between, as they do on a bad
 * link.
 */
export function writesWork(history: History, since: Millis, now: Millis): boolean {
  const newest = history.writes.findLast(({ result }) => result !== null);
  const times = acknowledgedAt(history, since);
  const last = times.at(-1);
  const pause = shortestPause(history);
  if (newest?.result !== 'acknowledged' || last === undefined || now - last > pause) return false;
  const first = times.findLast((time, index) => time - (times[index - 1] ?? -Infinity) > pause) ?? last;
  return last - first >= steadyTime;
}
