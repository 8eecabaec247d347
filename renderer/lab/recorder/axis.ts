/** The label of an event on the time axis. */
export interface Mark {
  readonly at: number;
  readonly words: string;
  readonly danger: boolean;
  /** That of its fault in the incident card, while that lasts. */
  readonly number?: number;
}

const minute = 60_000;
const steps = [
  1000,
  2000,
  5000,
  10_000,
  15_000,
  30_000,
  minute,
  2 * minute,
  5 * minute,
  10 * minute,
  30 * minute,
  60 * minute,
];

/** Round times for the axis, at most `most`, in milliseconds since 1970. */
export function axisTimes(from: number, to: number, most: number): readonly number[] {
  const step = steps.find((candidate) => (to - from) / candidate <= most) ?? 6 * 60 * minute;
  const first = Math.ceil(from / step) * step;
  const times: number[] = [];
  for (let at = first; at <= to; at += step) times.push(at);
  return times;
}

/** Labels of these times: `15:00:30`, or `15:00` if all are whole minutes. @param clock formats a time as `15:00:30` */
export function axisWords(times: readonly number[], clock: (at: number) => string): readonly string[] {
  const whole = times.every((at) => at % minute === 0);
  return times.map((at) => (whole ? clock(at).slice(0, 5) : clock(at)));
}

/** Half the width of a label in CSS pixels, estimated for wide fonts. */
export const halfOf = (mark: Pick<Mark, 'words' | 'number'>): number =>
  mark.words.length * 3.3 + (mark.number === undefined ? 6 : 16);

/**
 * The middle of a label on an axis of this width, in CSS pixels. It is at the event, unless the label would leave the
 * axis.
 */
export function middleOf(mark: Mark, position: (at: number) => number, width: number): number {
  return Math.min(width - halfOf(mark), Math.max(halfOf(mark), position(mark.at) * width));
}

/**
 * The labels that fit on the axis without overlapping. Bad news comes first, then later events. `position` returns a
 * fraction from 0 to 1.
 */
export function fittingMarks<T extends Mark>(
  marks: readonly T[],
  position: (at: number) => number,
  width: number,
): readonly T[] {
  const taken: [number, number][] = [];
  const fits = (mark: T): boolean => {
    const x = middleOf(mark, position, width);
    const half = halfOf(mark);
    if (taken.some(([left, right]) => x + half > left && x - half < right)) return false;
    taken.push([x - half, x + half]);
    return true;
  };
  const order = [...marks].reverse().sort((a, b) => Number(b.danger) - Number(a.danger));
  const kept = new Set(order.filter(fits));
  return marks.filter((mark) => kept.has(mark));
}
