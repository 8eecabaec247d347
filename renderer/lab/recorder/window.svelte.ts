import { fittingMarks, halfOf, axisTimes, middleOf, type Mark } from './axis.ts';

const minute = 60_000;

/** Input of the window. Times are in milliseconds by the backend's clock. */
export interface Shown {
  readonly present: number;
  readonly cursor: number | null;
  /** Start of what should be visible as a whole: the drill or the first event. Null if there is none. */
  readonly since: number | null;
  /** The shortest time shown, in milliseconds. */
  readonly least: number;
  readonly marks: readonly Mark[];
}

/**
 * The part of the recorded time that is on the screen, the position of a time in it, and the labels that fit on the
 * axis.
 */
export class RecordWindow {
  /** Width of the tracks in CSS pixels. */
  width = $state(800);
  /**
   * Milliseconds shown, chosen by the user. Null: everything up to five minutes, and more if the last event is older.
   */
  #chosen = $state<number | null>(null);

  constructor(private readonly shown: () => Shown) {}

  get reach(): number {
    const { since, least, present, marks } = this.shown();
    const most = Math.max(5 * minute, (present - (marks.at(-1)?.at ?? present)) * 1.1);
    return this.#chosen ?? Math.min(most, Math.max(least, since === null ? least : (present - since) * 1.04));
  }
  /** The time at the right edge. The window follows a cursor that would be outside. */
  get to(): number {
    const { cursor, present } = this.shown();
    return cursor !== null && cursor < present - this.reach ? cursor + this.reach * 0.2 : present;
  }
  get from(): number {
    return this.to - this.reach;
  }
  get endsNow(): boolean {
    return this.to === this.shown().present;
  }

  /** 0 at the left edge, 1 at the right. */
  readonly x = (at: number): number => (at - this.from) / this.reach;

  /** The same as a CSS percentage, limited to the window. */
  percent(at: number): string {
    return `${(Math.min(1, Math.max(0, this.x(at))) * 100).toFixed(3)}%`;
  }

  /** The time at a fraction of the width; null for the present. */
  at(fraction: number): number | null {
    const at = this.from + fraction * this.reach;
    return at >= this.to - this.reach * 0.005 && this.endsNow ? null : at;
  }

  /** @param factor by which the time that is shown grows */
  zoom(factor: number): void {
    this.#chosen = Math.min(24 * 60 * minute, Math.max(5000, this.reach * factor));
  }

  /** The labels that fit without overlapping. */
  get named(): readonly Mark[] {
    const { from, to } = this;
    const marks = this.shown().marks.filter((mark) => mark.at >= from && mark.at <= to);
    return fittingMarks(marks, this.x, this.width);
  }

  /** The middle of a label, in CSS pixels. */
  middle(mark: Mark): number {
    return middleOf(mark, this.x, this.width);
  }

  /** Round times that fit between the labels. */
  get times(): readonly number[] {
    const { named, width } = this;
    return axisTimes(this.from, this.to, Math.max(2, Math.floor(width / 110))).filter((at) => {
      const place = this.x(at) * width;
      const free = named.every((mark) => Math.abs(this.middle(mark) - place) > halfOf(mark) + 34);
      return place > 30 && place < width - 30 && free;
    });
  }
}
