/** A mark: the label of an event on the flight recorder's time axis. */
export interface RecorderMark {
  readonly at: number;
  readonly label: string;
  readonly isDanger: boolean;
  /** If the event is a fault that still lasts: the fault's number in the list of the incident's faults. */
  readonly faultNumber?: number;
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

/**
 * Lists round times between `from` and `to` for the axis, in milliseconds since 1970. Their number is at most about
 * `maxCount`.
 */
export function listAxisTimes(from: number, to: number, maxCount: number): readonly number[] {
  const step = tickStepsMs.find((candidate) => (to - from) / candidate <= maxCount) ?? 6 * 60 * minuteMs;
  const first = Math.ceil(from / step) * step;
  const times: number[] = [];
  for (let at = first; at <= to; at += step) times.push(at);
  return times;
}

/**
 * Formats the axis times as `15:00:30`, or as `15:00` if all are whole minutes.
 * @param formatTime formats a time as `15:00:30`
 */
export function formatAxisTimes(times: readonly number[], formatTime: (at: number) => string): readonly string[] {
  const areWholeMinutes = times.every((at) => at % minuteMs === 0);
  return times.map((at) => (areWholeMinutes ? formatTime(at).slice(0, 5) : formatTime(at)));
}

/** Estimates half the width of a mark in CSS pixels, allowing for wide fonts. */
export const getMarkHalfWidth = (mark: Pick<RecorderMark, 'label' | 'faultNumber'>): number =>
  // Half a character is about 3.3 pixels wide. The rest is padding, and the badge of a fault's number.
  mark.label.length * 3.3 + (mark.faultNumber === undefined ? 6 : 16);

/**
 * Returns the centre of a mark on the axis, in CSS pixels. It is at the event, unless the mark would then extend beyond
 * the axis.
 */
export function getMarkCentre(mark: RecorderMark, toAxisFraction: (at: number) => number, axisWidth: number): number {
  return Math.min(
    axisWidth - getMarkHalfWidth(mark),
    Math.max(getMarkHalfWidth(mark), toAxisFraction(mark.at) * axisWidth),
  );
}

/** Selects the marks that fit on the axis without overlapping. Faults come first, then dangerous and later events. */
export function selectFittingMarks<T extends RecorderMark>(
  marks: readonly T[],
  toAxisFraction: (at: number) => number,
  axisWidth: number,
): readonly T[] {
  const occupiedRanges: [number, number][] = [];
  const selected = new Set<T>();
  // The sort is stable, so later marks stay first among those of equal danger.
  const byPriority = [...marks]
    .reverse()
    .sort((a, b) => Number('faultNumber' in b) - Number('faultNumber' in a) || Number(b.isDanger) - Number(a.isDanger));
  for (const mark of byPriority) {
    const x = getMarkCentre(mark, toAxisFraction, axisWidth);
    const halfWidth = getMarkHalfWidth(mark);
    if (occupiedRanges.some(([left, right]) => x + halfWidth > left && x - halfWidth < right)) continue;
    occupiedRanges.push([x - halfWidth, x + halfWidth]);
    selected.add(mark);
  }
  return marks.filter((mark) => selected.has(mark));
}
