import { getEventTime } from '../../../shared/incident/onset.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { WriteSpan } from '../../../shared/model/writing.ts';
import { writingWords as words } from '../writing/words.ts';
import type { TimeRange } from './write-ticks.ts';

/**
 * A lane (a row of the flight recorder) with the test client's writes on one side of a partition. The first lane also
 * has the writes made while there is no partition.
 */
export interface WriteLane {
  readonly title: string;
  /** The lane's writes. A span is a period in which all writes had the same outcome. */
  readonly spans: readonly WriteSpan[];
  /** The periods in which the first lane stood for one side of a partition. Empty for the other lanes. */
  readonly partitionedPeriods: readonly TimeRange[];
}

const overlap = (a: TimeRange, b: TimeRange): boolean => a.to >= b.from && a.from <= b.to;

/** Lists the periods between changes of links. The `sideCount` of a period without a partition is 0. */
function listLinkPeriods(events: readonly LabEvent[]): readonly (TimeRange & { readonly sideCount: number })[] {
  const changes = events
    .filter(({ type }) => type === 'link')
    .map((event) => ({ from: getEventTime(event), sideCount: Number(event.attributes['sides'] ?? 0) }));
  const periodStarts = [{ from: -Infinity, sideCount: 0 }, ...changes];
  return periodStarts.map((start, index) => ({ ...start, to: periodStarts[index + 1]?.from ?? Infinity }));
}

/**
 * Builds the first lane, and one for each further side that has writes in the visible period. The `lane` of a span is
 * the index of its side, counted from 0.
 */
export function buildWriteLanes(
  allSpans: readonly WriteSpan[],
  events: readonly LabEvent[],
  visible: TimeRange,
): readonly WriteLane[] {
  const periods = listLinkPeriods(events);
  // A write is recorded for the side on which it completed, but can have been sent before that side existed. So split
  // each span by period. A part stays in its lane if its side existed in that period, moves to the first lane if there
  // was no partition, and is dropped otherwise.
  const spans = allSpans.flatMap((span) => {
    if (span.lane === 0) return [span];
    return periods
      .filter((period) => overlap(period, span) && (period.sideCount === 0 || period.sideCount > span.lane))
      .map(({ from, to, sideCount }) => ({
        kind: span.kind,
        lane: sideCount === 0 ? 0 : span.lane,
        from: Math.max(from, span.from),
        to: Math.min(to, span.to),
      }));
  });
  const hasWrites = (period: TimeRange) => allSpans.some((span) => overlap(span, period));
  const partitionedPeriods = periods.filter(
    (period) => period.sideCount > 0 && overlap(period, visible) && hasWrites(period),
  );
  const laneIndices = new Set([0, ...spans.filter((span) => overlap(span, visible)).map(({ lane }) => lane)]);
  const firstLaneTitle = partitionedPeriods.length > 0 ? words.firstSideLane : words.unpartitionedLane;
  return [...laneIndices]
    .toSorted((a, b) => a - b)
    .map((lane) => ({
      title: lane > 0 ? words.sideLane(lane) : firstLaneTitle,
      spans: spans.filter((span) => span.lane === lane),
      partitionedPeriods: lane === 0 ? partitionedPeriods : [],
    }));
}
