import { findDrillEvent, type DrillView, type ReadState, type DrillSample } from '../../../shared/model/drill.ts';
import type { MarkKind } from '../../parts/kinds.ts';
import { formatPreciseDuration } from '../../lib/format.ts';
import type { Fact } from '../side/facts.svelte';
import { drillWords } from '../words/drill.ts';
import { measuredWords } from '../words/measured.ts';

const words = drillWords.drill;
const { measured } = measuredWords;

/** A row in the drill card's list of events: one that has happened, or one that is still expected. */
export interface LapRow {
  readonly id: string;
  readonly mark: MarkKind;
  readonly title: string;
  /** Time after the fault, e.g. `1.31 s`, or `…` for the next expected event. */
  readonly time: string;
}

/**
 * Returns the drill card's stopwatch: the time since the fault while the drill is measuring, and the result afterwards.
 * @param now the current time by the backend's clock, in milliseconds
 * @param isOver whether the drill's run has ended
 */
export function getDrillStopwatch(
  drill: DrillView,
  now: number,
  isOver = false,
): { readonly time: string; readonly note: string } {
  const { at, outcome, stoppedAt, fault, target, writes } = drill;
  if (at === null) return { time: formatPreciseDuration(0), note: isOver ? words.neverBegun : words.before };
  if (stoppedAt !== undefined) return { time: formatPreciseDuration(stoppedAt - at), note: words.stopped };
  if (outcome === null || outcome === 'limit') {
    const end = outcome === null ? now : at + getLastWriteMs(drill);
    const since = words.since[fault](target.node);
    return { time: formatPreciseDuration(end - at), note: outcome === null ? since : `${since}, ${words.ended.limit}` };
  }
  // Name both ends of the gap in writes. Otherwise its length seems to contradict the time of the first write after the
  // fault.
  const [last, first] = [findDrillEvent(drill, 'last-write'), findDrillEvent(drill, 'first-write')];
  const between =
    last === undefined || first === undefined
      ? ''
      : `, ${measured.between(formatFaultOffset(last.ms), formatFaultOffset(first.ms))}`;
  return { time: formatPreciseDuration(writes.longestGap ?? 0), note: `${words.ended[outcome]}${between}` };
}

/** Whether the stopwatch is running: from the fault until there is an outcome, or the drill is cancelled. */
export function isDrillMeasuring({ at, outcome, stoppedAt }: DrillView): boolean {
  return at !== null && outcome === null && stoppedAt === undefined;
}

/** Lists a drill's events in order, followed by those that are still expected. */
export function listLapRows(drill: DrillView): readonly LapRow[] {
  const happened = drill.laps.map(({ id, title, ms }): LapRow => ({
    id,
    mark: 'ok',
    title,
    time: formatFaultOffset(ms),
  }));
  if (!isDrillMeasuring(drill)) return happened;
  const failing = drill.canary.ticks.some(({ ms, took: ended, ok }) => ok === false && ms + (ended ?? 0) >= 0);
  const expected = [
    ...(drill.target.led && findDrillEvent(drill, 'leader') === undefined ? [['leader', words.expected.leader]] : []),
    ...(failing && findDrillEvent(drill, 'first-write') === undefined ? [['first-write', words.expected.write]] : []),
    ...(failing ? [] : [['calm', words.expected.calm]]),
  ] as const;
  return [
    ...happened,
    ...expected.map(([id = '', title = ''], index): LapRow => ({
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
  const { at, path, writes } = drill;
  const after = (time: number | undefined) =>
    time === undefined || at === null ? {} : { aside: measured.at(formatFaultOffset(time - at)) };
  const isOver = at !== null && !isDrillMeasuring(drill);
  return {
    title: isOver ? measured.worked : words.works,
    note: isOver ? measured.until(formatFaultOffset(getLastWriteMs(drill))) : measured.now,
    facts: [
      { name: words.reads, value: describeReads(drill.reads), plain: true },
      { name: words.writes, value: describeDrillWrites(drill).text, plain: true },
      { name: words.lost, value: describeLostWrites(drill), plain: true, ...after(writes.checkedAt) },
      ...((writes.unacknowledged ?? 0) > 0
        ? [{ name: '', value: words.unacknowledged(writes.unacknowledged ?? 0), plain: true }]
        : []),
      ...(path === null || at === null
        ? []
        : [
            {
              name: words.path,
              value: words.pings(path.from, path.to, path.answered, path.sent, path.gap),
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

/** Describes whether writes work, judging by the newest completed ones. */
export function describeDrillWrites(drill: DrillView): { readonly text: string; readonly fails: boolean } {
  const { at, canary, writes } = drill;
  const ended = canary.ticks.filter(({ ok }) => ok !== null);
  const lastSuccessIndex = ended.findLastIndex(({ ok }) => ok === true);
  const firstFailure: DrillSample | undefined = ended[lastSuccessIndex + 1];
  if (firstFailure === undefined || at === null)
    return { text: words.acknowledged(writes.acknowledged, writes.attempted), fails: false };
  return { text: words.failing(at + firstFailure.ms), fails: true };
}

function describeLostWrites(drill: DrillView): string {
  const { lost } = drill.writes;
  if (lost === null) return words.notLooked;
  return lost.length === 0 ? words.noneLost : words.someLost(lost.length);
}
