import type { Millis } from '../../../shared/model/lab.ts';
import { canaryPace } from '../clients/connections.ts';
import type { Attempt } from '../drill/measure.ts';

/** In ms: writes work if they were acknowledged for `steady`, never more than `gap` apart, and the last one is `fresh`. */
const limits = { steady: 2000, gap: 3000, fresh: 1000 } as const;

const acknowledged = (attempts: readonly Attempt[]): readonly Millis[] =>
  attempts.flatMap(({ ok, endedAt }) => (ok === true && endedAt !== null ? [endedAt] : [])).toSorted((a, b) => a - b);

/** Whether writes that were sent after `since` work. Single ones may fail, as they do on a slow link. @param timeoutFactor see `timeoutFactorOf` */
export function worksSteadily(attempts: readonly Attempt[], since: Millis, now: Millis, timeoutFactor = 1): boolean {
  const times = acknowledged(attempts.filter(({ sentAt }) => sentAt >= since));
  const last = times.at(-1);
  if (last === undefined || now - last > limits.fresh * timeoutFactor) return false;
  const first =
    times.findLast((time, index) => time - (times[index - 1] ?? -Infinity) > limits.gap * timeoutFactor) ?? last;
  return last - first >= limits.steady;
}

/** The longest time without an acknowledged write between a kill and `now`. A time that the pace of the writes explains counts as 0. */
export function secondsWithoutWrites(attempts: readonly Attempt[], killedAt: Millis, now: Millis): number {
  const times = [killedAt, ...acknowledged(attempts).filter((time) => time > killedAt && time <= now), now];
  const longest = Math.max(...times.map((time, index) => time - (times[index - 1] ?? time)));
  return longest < 2 * canaryPace ? 0 : Math.round(longest / 100) / 10;
}
