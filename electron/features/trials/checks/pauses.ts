import type { Millis } from '../../../../shared/model/observed.ts';
import type { History, Write } from '../history.ts';

/** A time without an acknowledged write is a pause if this many writes were due in it. */
const missedInPause = 5;

/** A time without an acknowledged write. */
export interface Span {
  readonly from: Millis;
  readonly to: Millis;
}

/**
 * Milliseconds. A shorter time between two acknowledged writes is explained by the pace of the client, or by how long a
 * write takes.
 */
export const shortestPause = ({ pace, roundTrip }: Pick<History, 'pace' | 'roundTrip'>): number =>
  missedInPause * Math.max(pace, roundTrip);

/** When writes were acknowledged, oldest first. @param since only those that were sent from then on */
export const acknowledgedAt = (history: History, since?: Millis): readonly Millis[] =>
  history
    .acknowledged(since)
    .map(({ endedAt }) => endedAt)
    .toSorted((a, b) => a - b);

/** The spans into which these times cut a longer one. */
export function spansBetween(times: readonly Millis[], { from, to }: Span): readonly Span[] {
  const edges = [from, ...times.filter((time) => time > from && time < to).toSorted((a, b) => a - b), to];
  return edges.slice(1).map((end, index) => ({ from: edges[index] ?? end, to: end }));
}

/** Whether writes failed that were sent after a fault, or were waiting at that time. */
export const wasInterrupted = (history: History, faultAt: Millis): boolean =>
  history.failed.some(({ endedAt }) => (endedAt ?? 0) >= faultAt);

/**
 * The longest time without an acknowledged write since a fault, in steps of 0.1. 0 if no write has failed, and there
 * was no pause.
 */
export function secondsWithoutWrites(history: History, faultAt: Millis, now: Millis): number {
  const spans = spansBetween(acknowledgedAt(history), { from: faultAt, to: now });
  const longest = Math.max(...spans.map(({ from, to }) => to - from));
  return longest > shortestPause(history) || wasInterrupted(history, faultAt) ? Math.round(longest / 100) / 10 : 0;
}

/** The interruption of writes by a fault. */
export interface Gap {
  /** Times of the last acknowledged write before it, and of the first one after it. Null if there is none. */
  readonly last: Millis | null;
  readonly first: Millis | null;
  /** Milliseconds between the two. */
  readonly length: number | null;
}

/**
 * The two acknowledged writes around the interruption by a fault: those that are furthest apart, of which the
 * second is after the fault. Gaps in which a write failed or waited come first, because the normal time between
 * two writes can be longer than a short interruption. `first` is null while no write was acknowledged after the
 * fault. It is also null while writes have been failing for longer than any gap so far: a fault takes effect a
 * little after its command, and some writes are still acknowledged in between.
 */
export function longestGap(history: History, faultAt: Millis): Gap {
  const times = acknowledgedAt(history);
  const hadTrouble = ({ result, sentAt, endedAt }: Write) =>
    result !== 'acknowledged' || (endedAt ?? 0) - sentAt > history.pace;
  const troubled = history.writes.filter(hadTrouble).map(({ sentAt }) => sentAt);
  const gaps = times.flatMap((first, index) => {
    const last = times[index - 1];
    if (last === undefined || first <= faultAt) return [];
    return [{ last, first, length: first - last, hasTrouble: troubled.some((sent) => sent >= last && sent <= first) }];
  });
  const [longest] = gaps.toSorted((a, b) => Number(b.hasTrouble) - Number(a.hasTrouble) || b.length - a.length);
  const last = times.at(-1) ?? null;
  const newest = history.writes.findLast(({ result }) => result !== null);
  const isFailing = newest !== undefined && newest.result !== 'acknowledged';
  const isOpen = isFailing && last !== null && (newest.endedAt ?? 0) - last > (longest?.length ?? -1);
  if (isOpen || longest === undefined) return { last, first: null, length: null };
  return { last: longest.last, first: longest.first, length: longest.length };
}
