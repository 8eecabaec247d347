import type { Millis } from '../../../../shared/model/observed.ts';
import type { WriteHistory, ClientWrite } from '../write-history.ts';

/** A period without an acknowledged write counts as a pause if this many writes were due in it. */
const missedWritesPerPause = 5;

/** A period between two points in time, usually one without an acknowledged write. */
export interface TimeSpan {
  readonly from: Millis;
  readonly to: Millis;
}

/**
 * Returns the shortest period without an acknowledged write that counts as a pause. Anything shorter is explained by
 * the client's write interval or by the latency of a write.
 */
export const getPauseThresholdMs = ({ pace, roundTrip }: Pick<WriteHistory, 'pace' | 'roundTrip'>): number =>
  missedWritesPerPause * Math.max(pace, roundTrip);

/**
 * Returns the times at which writes were acknowledged, oldest first.
 * @param since leaves out writes that were sent before this time
 */
export const listAcknowledgementTimes = (history: WriteHistory, since?: Millis): readonly Millis[] =>
  history
    .listAcknowledged(since)
    .map(({ endedAt }) => endedAt)
    .toSorted((a, b) => a - b);

/** Splits a span at the given times, ignoring times outside it. */
export function splitTimeSpan(times: readonly Millis[], { from, to }: TimeSpan): readonly TimeSpan[] {
  const edges = [from, ...times.filter((time) => time > from && time < to).toSorted((a, b) => a - b), to];
  return edges.slice(1).map((end, index) => ({ from: edges[index] ?? end, to: end }));
}

/** Whether a write failed that was pending at the time of a fault, or was sent after it. */
export const wasInterrupted = (history: WriteHistory, faultAt: Millis): boolean =>
  history.failedWrites.some(({ endedAt }) => (endedAt ?? 0) >= faultAt);

/**
 * Returns the longest period without an acknowledged write since a fault, rounded to 0.1 s. Returns 0 if no write
 * failed and there was no pause.
 */
export function measureDowntimeSeconds(history: WriteHistory, faultAt: Millis, now: Millis): number {
  const spans = splitTimeSpan(listAcknowledgementTimes(history), { from: faultAt, to: now });
  const longestMs = Math.max(...spans.map(({ from, to }) => to - from));
  const hadDowntime = longestMs > getPauseThresholdMs(history) || wasInterrupted(history, faultAt);
  return hadDowntime ? Math.round(longestMs / 100) / 10 : 0;
}

/** The interruption of writes by a fault. */
export interface WriteGap {
  /** The time of the last acknowledged write before the gap, or null if there is none. */
  readonly lastAckBefore: Millis | null;
  /** The time of the first acknowledged write after the gap, or null if there is none. */
  readonly firstAckAfter: Millis | null;
  /** Null unless both times are known. */
  readonly durationMs: number | null;
}

/**
 * Finds the interruption that a fault caused: the longest gap between two consecutive acknowledged writes that ends
 * after the fault. Gaps in which a write failed or stalled take precedence, because the normal write interval can be
 * longer than a short interruption.
 *
 * `firstAckAfter` is null while the interruption is ongoing, which is so in two cases:
 * - No write was acknowledged after the fault.
 * - Writes have been failing for longer than any gap so far. A fault takes effect shortly after its command, so a few
 *   writes can still be acknowledged in between.
 */
export function findLongestWriteGap(history: WriteHistory, faultAt: Millis): WriteGap {
  const ackTimes = listAcknowledgementTimes(history);
  const hasFailedOrStalled = ({ result, sentAt, endedAt }: ClientWrite) =>
    result !== 'acknowledged' || (endedAt ?? 0) - sentAt > history.pace;
  const failedOrStalledSendTimes = history.writes.filter(hasFailedOrStalled).map(({ sentAt }) => sentAt);
  const gaps = ackTimes.flatMap((to, index) => {
    const from = ackTimes[index - 1];
    if (from === undefined || to <= faultAt) return [];
    const hasFailedOrStalledWrite = failedOrStalledSendTimes.some((sentAt) => sentAt >= from && sentAt <= to);
    return [{ from, to, durationMs: to - from, hasFailedOrStalledWrite }];
  });
  const [longestGap] = gaps.toSorted(
    (a, b) => Number(b.hasFailedOrStalledWrite) - Number(a.hasFailedOrStalledWrite) || b.durationMs - a.durationMs,
  );
  const lastAcknowledgedAt = ackTimes.at(-1) ?? null;
  const newestEndedWrite = history.writes.findLast(({ result }) => result !== null);
  const isFailing = newestEndedWrite !== undefined && newestEndedWrite.result !== 'acknowledged';
  const longestGapMs = longestGap?.durationMs ?? -1;
  const isOngoing =
    isFailing && lastAcknowledgedAt !== null && (newestEndedWrite.endedAt ?? 0) - lastAcknowledgedAt > longestGapMs;
  if (isOngoing || longestGap === undefined)
    return { lastAckBefore: lastAcknowledgedAt, firstAckAfter: null, durationMs: null };
  return { lastAckBefore: longestGap.from, firstAckAfter: longestGap.to, durationMs: longestGap.durationMs };
}
