import { timeOf } from '../../../shared/incident/beginnings.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { WriteSpan } from '../../../shared/model/writing.ts';
import { writingWords as words } from '../writing/words.ts';
import type { Range } from './write-ticks.ts';

/** The writes of one side. The first lane also has those without a partition. */
export interface WriteLane {
  readonly title: string;
  readonly spans: readonly WriteSpan[];
  /** When the first lane was a side. Empty for the others. */
  readonly asSide: readonly Range[];
}

const overlap = (a: Range, b: Range): boolean => a.to >= b.from && a.from <= b.to;

/** The times between the changes of links, each with the number of its sides: 0 without a partition. */
function periodsOf(events: readonly LabEvent[]): readonly (Range & { readonly sides: number })[] {
  const changes = events
    .filter(({ type }) => type === 'link')
    .map((event) => ({ from: timeOf(event), sides: Number(event.attributes['sides'] ?? 0) }));
  return [{ from: -Infinity, sides: 0 }, ...changes].map((one, index) => ({
    ...one,
    to: changes[index]?.from ?? Infinity,
  }));
}

/** The first lane, and one for each further side that has writes in the shown time. */
export function writeLanes(all: readonly WriteSpan[], events: readonly LabEvent[], shown: Range): readonly WriteLane[] {
  const periods = periodsOf(events);
  // A write has the side on which it has ended, and can have been sent before that side existed.
  const spans = all.flatMap((span) => {
    if (span.lane === 0) return [span];
    return periods
      .filter((period) => overlap(period, span) && (period.sides === 0 || period.sides > span.lane))
      .map(({ from, to, sides }) => ({
        kind: span.kind,
        lane: sides === 0 ? 0 : span.lane,
        from: Math.max(from, span.from),
        to: Math.min(to, span.to),
      }));
  });
  const isWritten = (period: Range) => all.some((span) => overlap(span, period));
  const asSide = periods.filter((period) => period.sides > 0 && overlap(period, shown) && isWritten(period));
  const lanes = new Set([0, ...spans.filter((span) => overlap(span, shown)).map(({ lane }) => lane)]);
  return [...lanes]
    .toSorted((a, b) => a - b)
    .map((lane) => ({
      title: lane > 0 ? words.sideLane(lane) : asSide.length > 0 ? words.firstLane : words.lane,
      spans: spans.filter((span) => span.lane === lane),
      asSide: lane === 0 ? asSide : [],
    }));
}
