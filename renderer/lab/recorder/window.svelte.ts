import { selectFittingMarks, getMarkHalfWidth, listAxisTimes, getMarkCentre, type RecorderMark } from './axis.ts';

const minuteMs = 60_000;

/** What the flight recorder's time window is computed from. Times are in milliseconds by the backend's clock. */
export interface RecorderWindowInput {
  readonly present: number;
  readonly cursor: number | null;
  /**
   * The time from which the window should show everything: the start of the drill, the incident or the recording. Null
   * if there is none.
   */
  readonly fitFrom: number | null;
  /** The shortest span to show, in milliseconds. */
  readonly minSpanMs: number;
  readonly marks: readonly RecorderMark[];
}

/**
 * The time window of the flight recorder: which part of the recording is visible, where a time lies in it, and which
 * marks fit on the axis. A mark is the label of an event.
 */
export class RecorderWindow {
  /** The width of the tracks in CSS pixels. */
  widthPx = $state(800);
  /** The span that the user has zoomed to, or null for the automatic span. */
  #chosenSpanMs = $state<number | null>(null);

  constructor(private readonly getInput: () => RecorderWindowInput) {}

  /**
   * The visible span, in milliseconds. Unless the user has zoomed, it covers everything since `fitFrom`, up to five
   * minutes. It grows beyond that only to keep the last mark in view. The factors 1.1 and 1.04 leave a margin at the
   * left edge.
   */
  get spanMs(): number {
    const { fitFrom, minSpanMs, present, marks } = this.getInput();
    const lastMarkAgeMs = present - (marks.at(-1)?.at ?? present);
    const maxSpanMs = Math.max(5 * minuteMs, lastMarkAgeMs * 1.1);
    const recordedSpanMs = fitFrom === null ? minSpanMs : (present - fitFrom) * 1.04;
    return this.#chosenSpanMs ?? Math.min(maxSpanMs, Math.max(minSpanMs, recordedSpanMs));
  }
  /**
   * The time at the right edge. It is the present, unless the cursor would then be outside the window. In that case the
   * window ends a fifth of its span after the cursor.
   */
  get to(): number {
    const { cursor, present } = this.getInput();
    return cursor !== null && cursor < present - this.spanMs ? cursor + this.spanMs * 0.2 : present;
  }
  get from(): number {
    return this.to - this.spanMs;
  }
  get endsNow(): boolean {
    return this.to === this.getInput().present;
  }

  /** Maps a time to a fraction of the width: 0 at the left edge, 1 at the right. */
  readonly toFraction = (at: number): number => (at - this.from) / this.spanMs;

  /** Maps a time to a CSS percentage of the width, clamped to the window. */
  toPercent(at: number): string {
    return `${(Math.min(1, Math.max(0, this.toFraction(at))) * 100).toFixed(3)}%`;
  }

  /** Maps a fraction of the width to a time. Returns null at the present, which means live. */
  toTime(fraction: number): number | null {
    const at = this.from + fraction * this.spanMs;
    const isAtRightEdge = at >= this.to - this.spanMs * 0.005;
    return isAtRightEdge && this.endsNow ? null : at;
  }

  /** Zooms the window. @param factor the factor by which the visible span grows */
  zoom(factor: number): void {
    this.#chosenSpanMs = Math.min(24 * 60 * minuteMs, Math.max(5000, this.spanMs * factor));
  }

  /** The marks that fit without overlapping. */
  get visibleMarks(): readonly RecorderMark[] {
    const { from, to } = this;
    const marks = this.getInput().marks.filter((mark) => mark.at >= from && mark.at <= to);
    return selectFittingMarks(marks, this.toFraction, this.widthPx);
  }

  /** Returns the centre of a mark, in CSS pixels. */
  getMarkCentrePx(mark: RecorderMark): number {
    return getMarkCentre(mark, this.toFraction, this.widthPx);
  }

  /** The round times to print on the axis, where they do not collide with marks. */
  get axisTimes(): readonly number[] {
    const { visibleMarks, widthPx } = this;
    const timeSpacingPx = 110;
    const markClearancePx = 34;
    const edgeClearancePx = 30;
    return listAxisTimes(this.from, this.to, Math.max(2, Math.floor(widthPx / timeSpacingPx))).filter((at) => {
      const offsetPx = this.toFraction(at) * widthPx;
      const isClear = visibleMarks.every(
        (mark) => Math.abs(this.getMarkCentrePx(mark) - offsetPx) > getMarkHalfWidth(mark) + markClearancePx,
      );
      return offsetPx > edgeClearancePx && offsetPx < widthPx - edgeClearancePx && isClear;
    });
  }
}
