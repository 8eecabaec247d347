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

/** A period in which the link faults did not change. */
type LinkPeriod = TimeRange & {
  /** The number of sides of the partition, or 0 without a partition. */
  readonly sideCount: number;
};

const overlap = (a: TimeRange, b: TimeRange): boolean => a.to >= b.from && a.from <= b.to;

/** Lists the periods between changes of links. A link event has the attribute `sides` only during a partition. */
function listLinkPeriods(events: readonly LabEvent[]): readonly LinkPeriod[] {
  const changes = events
    .filter(({ type }) => type === 'link')
    .map((event) => ({ from: getEventTime(event), sideCount: Number(event.attributes['sides'] ?? 0) }));
  const periodStarts = [{ from: -Infinity, sideCount: 0 }, ...changes];
  return periodStarts.map((start, index) => ({ ...start, to: periodStarts[index + 1]?.from ?? Infinity }));
}

/**
 * Builds the first lane, and one for each further side that has writes in the visible period. The `lane` of a span is
 * the index of its side: a partition with two sides has the lanes 0 and 1.
 */
export function buildWriteLanes(
  allSpans: readonly WriteSpan[],
  events: readonly LabEvent[],
  visible: TimeRange,
): readonly WriteLane[] {
  const periods = listLinkPeriods(events);
  const spans = allSpans.flatMap((span) => fitSpanToPartitions(span, periods));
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

/**
 * Splits a span so that a side's lane only has writes while that side exists. A span can reach beyond that time: a
 * write that is sent just before a partition, and fails during it, is recorded for its client's new side. Each part of
 * the span:
 * - stays in its lane if its side existed in that period
 * - moves to the first lane if there was no partition
 * - is dropped if there was a partition with fewer sides
 */
function fitSpanToPartitions(span: WriteSpan, periods: readonly LinkPeriod[]): readonly WriteSpan[] {
  // The first lane exists at all times.
  if (span.lane === 0) return [span];
  return periods
    .filter((period) => overlap(period, span))
    .flatMap(({ from, to, sideCount }) => {
      const part = { kind: span.kind, lane: span.lane, from: Math.max(from, span.from), to: Math.min(to, span.to) };
      if (sideCount === 0) return [{ ...part, lane: 0 }];
      const didSideExist = span.lane < sideCount;
      return didSideExist ? [part] : [];
    });
}
