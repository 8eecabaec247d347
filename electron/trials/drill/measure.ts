import type { Tick } from '../../../shared/model/drill.ts';
import type { ClientHistory } from '../../../shared/model/experiment.ts';
import type { Millis } from '../../../shared/model/lab.ts';
import { canaryPace } from '../clients/connections.ts';

/** One write of the canary. */
export interface Attempt {
  readonly n: number;
  readonly sentAt: Millis;
  /** Null while there is no response. */
  readonly endedAt: Millis | null;
  readonly ok: boolean | null;
  /** Why it failed. */
  readonly why: string | null;
}

/** This many writes in a row must be acknowledged before writes count as working. */
const inARow = 5;

/** The interruption of writes by a fault. */
export interface Gap {
  /**
   * Times of the last acknowledged write before the longest gap, and of the first one after it. Null if there
   * is none.
   */
  readonly last: Millis | null;
  readonly first: Millis | null;
  /** Milliseconds between the two. */
  readonly length: number | null;
}

/**
 * How long a fault interrupted writes: the longest time between two acknowledged writes that ends after the
 * fault. Gaps in which a write failed or waited come first, because the normal time between two writes can be
 * longer than a short interruption. `first` is null while no write was acknowledged after the fault. It is also
 * null while writes have been failing for longer than any gap so far: a fault takes effect a little after its
 * command, and some writes are still acknowledged in between.
 */
export function longestGap(attempts: readonly Attempt[], faultAt: Millis): Gap {
  const times = attempts
    .filter((one) => one.ok === true)
    .map(({ endedAt }) => endedAt ?? 0)
    .toSorted((a, b) => a - b);
  const troubled = attempts.filter(hadTrouble).map(({ sentAt }) => sentAt);
  const pauses = times.flatMap((first, index) => {
    const last = times[index - 1];
    if (last === undefined || first <= faultAt) return [];
    return [{ last, first, length: first - last, hasTrouble: troubled.some((sent) => sent >= last && sent <= first) }];
  });
  const [longest] = pauses.toSorted((a, b) => Number(b.hasTrouble) - Number(a.hasTrouble) || b.length - a.length);
  const last = times.at(-1) ?? null;
  const newest = attempts.findLast(({ ok }) => ok !== null);
  const isOpen = newest?.ok === false && last !== null && (newest.endedAt ?? 0) - last > (longest?.length ?? -1);
  if (isOpen || longest === undefined) return { last, first: null, length: null };
  return { last: longest.last, first: longest.first, length: longest.length };
}

const hadTrouble = ({ ok, sentAt, endedAt }: Attempt) => ok !== true || (endedAt ?? 0) - sentAt > canaryPace;

/** Whether writes failed that were sent after the fault, or were waiting at that time. */
export function wasInterrupted(attempts: readonly Attempt[], faultAt: Millis): boolean {
  return attempts.some((one) => one.ok === false && (one.endedAt ?? 0) >= faultAt);
}

/** Whether writes work: the newest ones were all acknowledged, and no earlier one is still waiting. */
export function writesContinue(attempts: readonly Attempt[], since: Millis): boolean {
  const ended = attempts.filter(({ ok }) => ok !== null);
  const newest = ended.slice(-inARow);
  if (newest.length < inARow || newest.some(({ ok, sentAt }) => ok !== true || sentAt < since)) return false;
  const from = newest[0]?.n ?? 0;
  return attempts.every(({ n, ok }) => n >= from || ok !== null);
}

export function ticksOf(attempts: readonly Attempt[], faultAt: Millis): readonly Tick[] {
  return attempts.map(({ sentAt, endedAt, ok }) => ({
    ms: sentAt - faultAt,
    took: endedAt === null ? null : endedAt - sentAt,
    ok,
  }));
}

/** The writes of the canary in the form that the checker reads. It does not tell refused from unknown ones. */
export function asWrites(attempts: readonly Attempt[], faultAt: Millis): ClientHistory['writes'] {
  return attempts.map(({ n, sentAt, endedAt, ok }) => ({
    n,
    ms: sentAt - faultAt,
    took: (endedAt ?? sentAt) - sentAt,
    result: ok === true ? 'acknowledged' : 'unknown',
  }));
}
