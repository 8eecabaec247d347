/**
 * A mark: the label of an event on the flight recorder's time axis. `words` is its text, and `danger` is set for bad
 * news.
 */
export interface RecorderMark {
  readonly at: number;
  readonly words: string;
  readonly danger: boolean;
  /** The number of the event's fault in the incident card, while that fault lasts. */
  readonly number?: number;
}

const minuteMs = 60_000;
const tickStepsMs = [
  1000,
  2000,
  5000,
  10_000,
  15_000,
  30_000,
  minuteMs,
  2 * minuteMs,
  5 * minuteMs,
  10 * minuteMs,
  30 * minuteMs,
  60 * minuteMs,
];

/** Lists round times between `from` and `to` for the axis, about `maxCount` at most, in milliseconds since 1970. */
export function listAxisTimes(from: number, to: number, maxCount: number): readonly number[] {
  const step = tickStepsMs.find((candidate) => (to - from) / candidate <= maxCount) ?? 6 * 60 * minuteMs;
  const first = Math.ceil(from / step) * step;
  const times: number[] = [];
  for (let at = first; at <= to; at += step) times.push(at);
  return times;
}

/**
 * Formats the axis times as `15:00:30`, or as `15:00` if all are whole minutes.
 * @param clock formats a time as `15:00:30`
 */
export function formatAxisTimes(times: readonly number[], clock: (at: number) => string): readonly string[] {
  const areWholeMinutes = times.every((at) => at % minuteMs === 0);
  return times.map((at) => (areWholeMinutes ? clock(at).slice(0, 5) : clock(at)));
}

/** Estimates half the width of a label in CSS pixels, allowing for wide fonts. */
export const getMarkHalfWidth = (mark: Pick<RecorderMark, 'words' | 'number'>): number =>
  // Half a character is about 3.3 pixels wide. The rest is padding, and the badge of a fault's number.
  mark.words.length * 3.3 + (mark.number === undefined ? 6 : 16);

/**
 * Returns the centre of a label on an axis of this width, in CSS pixels. It is at the event, unless the label would
 * then extend beyond the axis.
 */
export function getMarkCentre(mark: RecorderMark, position: (at: number) => number, width: number): number {
  return Math.min(width - getMarkHalfWidth(mark), Math.max(getMarkHalfWidth(mark), position(mark.at) * width));
}

/**
 * Selects the labels that fit on the axis without overlapping. Bad news has priority, then later events. `position`
 * maps a time to a fraction from 0 to 1.
 */
export function selectFittingMarks<T extends RecorderMark>(
  marks: readonly T[],
  position: (at: number) => number,
  width: number,
): readonly T[] {
  const occupiedRanges: [number, number][] = [];
  const selected = new Set<T>();
  // The sort is stable, so later marks stay first among those of equal danger.
  const byPriority = [...marks].reverse().sort((a, b) => Number(b.danger) - Number(a.danger));
  for (const mark of byPriority) {
    const x = getMarkCentre(mark, position, width);
    const halfWidth = getMarkHalfWidth(mark);
    if (occupiedRanges.some(([left, right]) => x + halfWidth > left && x - halfWidth < right)) continue;
    occupiedRanges.push([x - halfWidth, x + halfWidth]);
    selected.add(mark);
  }
  return marks.filter((mark) => selected.has(mark));
}
