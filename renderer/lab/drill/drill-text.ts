import { findDrillEvent, type DrillView, type ReadState, type DrillSample } from '../../../shared/model/drill.ts';
import type { MarkKind } from '../../parts/kinds.ts';
import { formatPreciseDuration } from '../../lib/format.ts';
import type { Fact } from '../side/facts.svelte';
import { drillWords } from '../words/drill.ts';
import { measuredWords } from '../words/measured.ts';

const words = drillWords.drill;
const { measured } = measuredWords;

/**
 * A row in the drill card's list of events, which are called laps, as on a stopwatch. The event has happened, or is
 * still expected.
 */
export interface LapRow {
  readonly id: string;
  readonly mark: MarkKind;
  readonly title: string;
  /** Time after the fault, e.g. `1.31 s`, or `…` for the next expected event. */
  readonly time: string;
}

/**
 * Returns the reading of the drill card's stopwatch, and the note beside it.
 * - Before the fault, it shows zero.
 * - After a cancellation, it shows the time from the fault to the cancellation.
 * - While the drill is measuring, it shows the time since the fault.
 * - After a timeout, it shows the time from the fault to the last write.
 * - Otherwise it shows the longest gap between successful writes.
 * @param now the current time by the backend's clock, in milliseconds
 * @param isOver whether the drill's run has ended
 */
export function getDrillStopwatch(
  drill: DrillView,
  now: number,
  isOver = false,
): { readonly time: string; readonly note: string } {
  const { at: faultAt, outcome, stoppedAt, fault, target, writes } = drill;
  if (faultAt === null) return { time: formatPreciseDuration(0), note: isOver ? words.neverBegun : words.before };
  if (stoppedAt !== undefined) return { time: formatPreciseDuration(stoppedAt - faultAt), note: words.stopped };
  // The drill is still measuring, or has timed out (`limit`).
  if (outcome === null || outcome === 'limit') {
    const end = outcome === null ? now : faultAt + getLastWriteMs(drill);
    const since = words.since[fault](target.node);
    return {
      time: formatPreciseDuration(end - faultAt),
      note: outcome === null ? since : `${since}, ${words.ended.limit}`,
    };
  }
  // Name both ends of the gap in writes. The gap begins at the last successful write, not at the fault, so its length
  // would otherwise seem to contradict the time of the first write after the fault.
  const [lastWrite, firstWrite] = [findDrillEvent(drill, 'last-write'), findDrillEvent(drill, 'first-write')];
  const gapEndsText =
    lastWrite === undefined || firstWrite === undefined
      ? ''
      : `, ${measured.between(formatFaultOffset(lastWrite.ms), formatFaultOffset(firstWrite.ms))}`;
  return { time: formatPreciseDuration(writes.longestGap ?? 0), note: `${words.ended[outcome]}${gapEndsText}` };
}

/** Whether the stopwatch is running: from the fault until there is an outcome, or the drill is cancelled. */
export function isDrillMeasuring({ at, outcome, stoppedAt }: DrillView): boolean {
  return at !== null && outcome === null && stoppedAt === undefined;
}

/**
 * Lists a drill's events in order. While the drill is measuring, the events that are still expected follow:
 * - `leader`: a new leader, if the broken node was the leader
 * - `first-write`: the first successful write, if a write has failed
 * - `calm`: the cluster becoming stable, if no write has failed
 */
export function listLapRows(drill: DrillView): readonly LapRow[] {
  const pastRows = drill.laps.map(({ id, title, ms }): LapRow => ({
    id,
    mark: 'ok',
    title,
    time: formatFaultOffset(ms),
  }));
  if (!isDrillMeasuring(drill)) return pastRows;
  // A tick is one write of the canary: `ms` is when it was sent, relative to the fault, and `took` is its duration.
  const hasFailedSinceFault = drill.canary.ticks.some(({ ms, took, ok }) => ok === false && ms + (took ?? 0) >= 0);
  const isLeaderExpected = drill.target.led && findDrillEvent(drill, 'leader') === undefined;
  const isWriteExpected = hasFailedSinceFault && findDrillEvent(drill, 'first-write') === undefined;
  // Pairs of id and title. The first is the event that the drill is waiting for now.
  const expectedEvents = [
    ...(isLeaderExpected ? [['leader', words.expected.leader]] : []),
    ...(isWriteExpected ? [['first-write', words.expected.write]] : []),
    ...(hasFailedSinceFault ? [] : [['calm', words.expected.calm]]),
  ] as const;
  return [
    ...pastRows,
    ...expectedEvents.map(([id = '', title = ''], index): LapRow => ({
      id: `expected ${id}`,
      mark: index === 0 ? 'run' : 'todo',
      title,
      time: index === 0 ? '…' : words.none,
    })),
  ];
}

/**
 * Formats a time relative to the fault as seconds with two decimals. It is negative before the fault, e.g. `-0.02 s`.
 */
export function formatFaultOffset(ms: number): string {
  const time = formatPreciseDuration(Math.abs(ms));
  // A time that rounds to zero gets no minus sign.
  return ms < 0 && time !== formatPreciseDuration(0) ? `-${time}` : time;
}

/** Returns when the last write was sent, in milliseconds after the fault. Reads and pings stop at the same time. */
function getLastWriteMs({ canary }: DrillView): number {
  return canary.ticks.at(-1)?.ms ?? 0;
}

/**
 * Builds the drill card's facts on what worked: reads, writes, lost writes and pings. `note` says which time they apply
 * to: now, or until the drill stopped writing.
 */
export function buildDrillFacts(drill: DrillView): { title: string; note: string; facts: readonly Fact[] } {
  const { at: faultAt, path: pings, writes } = drill;
  const buildTimeNote = (time: number | undefined) =>
    time === undefined || faultAt === null ? {} : { aside: measured.at(formatFaultOffset(time - faultAt)) };
  const isOver = faultAt !== null && !isDrillMeasuring(drill);
  // Writes that were stored although the client got no acknowledgement.
  const unacknowledgedCount = writes.unacknowledged ?? 0;
  return {
    title: isOver ? measured.worked : words.works,
    note: isOver ? measured.until(formatFaultOffset(getLastWriteMs(drill))) : measured.now,
    facts: [
      { name: words.reads, value: describeReads(drill.reads), plain: true },
      { name: words.writes, value: describeDrillWrites(drill).text, plain: true },
      { name: words.lost, value: describeLostWrites(drill), plain: true, ...buildTimeNote(writes.checkedAt) },
      ...(unacknowledgedCount > 0 ? [{ name: '', value: words.unacknowledged(unacknowledgedCount), plain: true }] : []),
      ...(pings === null || faultAt === null
        ? []
        : [
            {
              name: words.path,
              value: words.pings(pings.from, pings.to, pings.answered, pings.sent, pings.gap),
              plain: true,
            },
          ]),
    ],
  };
}

/** Describes which servers respond to reads, and whether they have the newest row. */
function describeReads(reads: readonly ReadState[]): string {
  const states = ['current', 'stale', 'silent'] as const;
  const texts = states.flatMap((state) => {
    const nodes = reads.filter((read) => read.state === state).map(({ node }) => node);
    return nodes.length === 0 ? [] : [words.read[state](nodes)];
  });
  return texts.length === 0 ? words.unread : texts.join('; ');
}

/**
 * Describes whether writes work. They count as failing if a completed write follows the last successful one. A tick is
 * one write of the canary, and its `ok` is null until the write completes.
 */
export function describeDrillWrites(drill: DrillView): { readonly text: string; readonly fails: boolean } {
  const { at: faultAt, canary, writes } = drill;
  const completedWrites = canary.ticks.filter(({ ok }) => ok !== null);
  const lastSuccessIndex = completedWrites.findLastIndex(({ ok }) => ok === true);
  const firstFailure: DrillSample | undefined = completedWrites[lastSuccessIndex + 1];
  if (firstFailure === undefined || faultAt === null)
    return { text: words.acknowledged(writes.acknowledged, writes.attempted), fails: false };
  return { text: words.failing(faultAt + firstFailure.ms), fails: true };
}

function describeLostWrites(drill: DrillView): string {
  const { lost } = drill.writes;
  if (lost === null) return words.notLooked;
  return lost.length === 0 ? words.noneLost : words.someLost(lost.length);
}
