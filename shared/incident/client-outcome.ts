import { measureUnobservedMs } from '../model/gap.ts';
import type { ClientOutcome } from '../model/incident.ts';
import type { Millis } from '../model/observed.ts';
import { measureOutage, type WritePause, type WritingView } from '../model/writing.ts';
import { formatOutageDuration } from '../text/duration.ts';
import { formatNodeList } from '../text/link-summary.ts';
import { changeSettleMs } from './onset.ts';

/** Finds the outage by which an incident is told, so that a later blip does not replace it. */
export const findLongestOutage = (outages: readonly WritePause[], now: Millis): WritePause | undefined =>
  outages.toSorted((a, b) => measureOutage(b, now) - measureOutage(a, now))[0];

/**
 * Updates what the client has suffered in an incident. A loss still counts after the incident's end, because a check
 * may only find it then.
 * @param period the incident's. `until` is Infinity while it lasts
 * @returns null if Keep writing has not been on in that period
 */
export function updateClientOutcome(
  previous: ClientOutcome | null,
  writing: WritingView | null,
  period: { readonly from: Millis; readonly until: Millis },
): ClientOutcome | null {
  if (writing === null || writing.startedAt > period.until || (writing.endedAt ?? Infinity) < period.from)
    return previous;
  const hasLaterLoss = writing.spans.some(({ kind, from }) => kind === 'lost' && from > period.until);
  if (hasLaterLoss) return previous;
  const { startedAt, endedAt, earlierPauses = [], lastPause, clients } = writing;
  const pauses = [...earlierPauses, ...(lastPause === null ? [] : [lastPause])].filter(
    ({ from, to }) => from <= period.until && (to ?? Infinity) > period.from,
  );
  // A client that was switched off during an outage has not seen its end.
  const outages = pauses.filter(({ to }) => to !== null || endedAt === null);
  const isOpen = period.until === Infinity;
  const lostBefore = findLostBefore(previous, writing, period.from);
  const someClientWrites = clients.some(({ writes }) => writes === 'acknowledged');
  const failing = clients.filter(({ writes }) => isOpen && someClientWrites && writes === 'failed');
  const isChecked = writing.lost !== null && writing.unchecked === 0 && writing.acknowledged > 0;
  // Writes stay at risk until a check says otherwise.
  const atRisk = (isChecked ? writing.atRisk : writing.atRisk || null) ?? (previous?.atRisk || null);
  return {
    sessionAt: startedAt,
    lostBefore,
    outages: [...(previous?.outages ?? []).filter(({ to }) => to !== null && to <= startedAt), ...outages],
    failedOn: [...new Set([...(previous?.failedOn ?? []), ...failing.map(({ node }) => node)])],
    lost: Math.max(0, (writing.lost ?? 0) - lostBefore),
    // Later writes of a healthy lab are not the incident's.
    atRisk: !isOpen && previous?.atRisk === 0 ? 0 : atRisk,
    isPartial:
      previous?.isPartial === true ||
      startedAt > period.from ||
      (isOpen && (endedAt !== null || writing.state === 'waiting')),
  };
}

/** Returns how many of a session's lost writes are not the incident's. Negative to keep an earlier session's. */
function findLostBefore(previous: ClientOutcome | null, { startedAt, lost, spans }: WritingView, from: Millis): number {
  if (previous !== null) return previous.sessionAt === startedAt ? previous.lostBefore : -previous.lost;
  // The lab may have been opened in the middle of the incident.
  const hasLostSince = spans.some(({ kind, to }) => kind === 'lost' && to >= from - changeSettleMs);
  return hasLostSince ? 0 : (lost ?? 0);
}

/**
 * Formats the duration of an outage with its gaps, e.g. `2 min 10 s (45.0 s not observed)`. If it ends in a gap, writes
 * may have worked earlier, so the duration is an upper bound.
 * @param isPartial whether the client was not on for all of the incident
 */
export function formatOutage(outage: WritePause, now: Millis, isPartial = false): string {
  const { from, to, gaps = [] } = outage;
  const duration = formatOutageDuration(measureOutage(outage, now), to === null);
  if (gaps.length === 0) return `${isPartial ? 'at least ' : ''}${duration}`;
  const endsInGap = (gaps.at(-1)?.to ?? Infinity) >= (to ?? Infinity);
  const unobserved = formatOutageDuration(measureUnobservedMs(gaps, from, to ?? now), to === null);
  return `${endsInGap ? 'up to ' : ''}${duration} (${unobserved} not observed)`;
}

/**
 * Says what the client has suffered, e.g. `Writes stopped for 49.2 s; none lost`. Null if no write has failed or was
 * lost.
 * @param getNow only called during an outage
 * @param canOtherSideWrite whether a client on another side of a partition writes at present
 */
export function describeClientOutcome(
  outcome: ClientOutcome,
  getNow: () => Millis,
  canOtherSideWrite = false,
): string | null {
  const { outages, failedOn, lost, atRisk, isPartial } = outcome;
  const lostText = `${lost.toLocaleString('en-US')} lost`;
  const format = (outage: WritePause, now: Millis) => formatOutage(outage, now, isPartial);
  const ongoing = outages.find(({ to }) => to === null);
  if (ongoing !== undefined) {
    const side = canOtherSideWrite ? ' on one side' : '';
    return `Writes have stopped${side} for ${format(ongoing, getNow())}${lost > 0 ? `; ${lostText}` : ''}`;
  }
  let fate = atRisk === null ? '' : `; ${atRisk === 0 ? 'none lost' : `${atRisk.toLocaleString('en-US')} at risk`}`;
  if (lost > 0) fate = `; ${lostText}`;
  const longest = findLongestOutage(outages, 0);
  if (longest !== undefined) {
    const times = outages.length === 1 ? 'for' : `${outages.length} times, the longest for`;
    return `Writes stopped ${times} ${format(longest, 0)}${fate}`;
  }
  if (failedOn.length > 0) return `Writes failed on ${formatNodeList(failedOn)}${fate}`;
  return lost > 0 ? `Writes went on, but ${lostText.replace(' ', lost === 1 ? ' was ' : ' were ')}` : null;
}
