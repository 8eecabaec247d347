import type { Millis } from '../../../../shared/model/observed.ts';
import { isFlood, type KindTally } from './kind-tally.ts';

/** An error *keeps repeating* once it has occurred at this many moments, over at least this time. */
const minRepeats = 5;
const minSpanMs = 3000;
/** Fewer occurrences suffice if their intervals are so even that a program must be retrying. */
const retryLoop = { minRepeats: 3, minGapMs: 500, maxJitterMs: 200 };
/** Occurrences that are further apart than this are no series. */
export const maxGapMs = 130_000;
/** A program may retry in a short burst, and then pause for a minute before the next one. */
const burst = { maxSpanMs: 30_000, maxPauseMs: 75_000 };
/** How long the errors of a fault can outlast its end. */
const aftermathMs = 2000;

/** The logs of one running node. */
export interface NodeKinds {
  readonly node: string;
  readonly startedAt: Millis;
  readonly kinds: readonly KindTally[];
}

/**
 * Lists the failures that a node keeps logging, the most telling first. A failure does not count if it has missed its
 * next turn, or if something has recovered since its last few occurrences.
 * @param since the end of the lab's last fault or change. Earlier occurrences do not count
 */
export function listRepeatedErrors(
  own: NodeKinds,
  lab: readonly NodeKinds[],
  { now, since }: { readonly now: Millis; readonly since: Millis },
): readonly KindTally[] {
  return own.kinds
    .filter((kind) => {
      const series =
        kind.isFailure && !kind.isHangUp ? getLastSeries(kind.times.filter((at) => at > since + aftermathMs)) : [];
      if (!isLongEnough(kind, series) || hasMissedTurn(kind, series, now)) return false;
      const recoveredAt = Math.max(...lab.map((other) => findRecoveryTime(kind, series, other, other === own)));
      return isLongEnough(
        kind,
        series.filter((at) => at > recoveredAt),
      );
    })
    .toSorted((a, b) => b.weight - a.weight || a.firstAt - b.firstAt);
}

const listGaps = (times: readonly Millis[]) => times.slice(1).map((at, index) => at - (times[index] ?? at));
const getSpanMs = (times: readonly Millis[]) => (times.at(-1) ?? 0) - (times[0] ?? 0);
const getLastSeries = (times: readonly Millis[]) =>
  times.slice(listGaps(times).findLastIndex((gapMs) => gapMs > maxGapMs) + 1);

function isLongEnough(kind: KindTally, times: readonly Millis[]): boolean {
  if (isFlood(kind) && times.length > 1) return true;
  if (times.length >= minRepeats && getSpanMs(times) >= minSpanMs) return true;
  if (kind.isProbed || times.length < retryLoop.minRepeats) return false;
  const gapsMs = listGaps(times);
  const shortestMs = Math.min(...gapsMs);
  return shortestMs >= retryLoop.minGapMs && Math.max(...gapsMs) - shortestMs <= retryLoop.maxJitterMs;
}

function hasMissedTurn({ isProbed, count }: KindTally, series: readonly Millis[], now: Millis): boolean {
  const silenceMs = now - (series.at(-1) ?? 0);
  // If the probes of a healthy lab contradict an error, a pause means that it is over.
  const mayBeBurst = !isProbed && getSpanMs(series) < burst.maxSpanMs && count < 100;
  return silenceMs > Math.max(1.25 * Math.max(...listGaps(series)) + 2000, mayBeBurst ? burst.maxPauseMs : 0);
}

/** Returns when a node last did something that may have ended a series of errors. Zero if it did nothing. */
function findRecoveryTime(error: KindTally, series: readonly Millis[], node: NodeKinds, isOwn: boolean): Millis {
  const [firstAt = 0, lastAt = 0] = [series[0], series.at(-1)];
  if (!isOwn && !error.isProbed) return node.startedAt;
  // What has happened several times without ending the errors is a part of their cycle, such as a worker's restart.
  const isPartOfCycle = ({ times }: KindTally) => times.filter((at) => at >= firstAt && at <= lastAt).length >= 3;
  const recoveries = node.kinds.filter((kind) => kind.isRecovery && !isPartOfCycle(kind));
  return Math.max(node.startedAt, ...recoveries.map(({ latestLine }) => latestLine.at));
}
