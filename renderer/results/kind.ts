import type { MarkKind } from '../parts/kinds.ts';

/** What a result says in a few words. */
export interface Answer {
  /** Null if it is neither good nor bad. */
  readonly mark: MarkKind | null;
  /** E.g. `68 of 126 writes lost`. */
  readonly title: string;
}

/** A number of a result, with its unit. */
export interface Figure {
  readonly name: string;
  readonly value: string;
  readonly isBad?: boolean;
}

/** How Results puts the figures `F` of one kind into words. */
export interface KindText<F> {
  /** @param hasStopped whether its run has ended early */
  answer(figures: F, hasStopped?: boolean): Answer;
  /** What was tried, e.g. `Split brain`. Can be empty. */
  subject(figures: F): string;
  /** The sentences below the answer, if the figures have all that they need. */
  lead?(figures: F, hasStopped: boolean): string;
  /** At most four, always the same ones. */
  figures(figures: F): readonly Figure[];
  /**
   * For "The same test before": `key` is equal for runs of one test, and `traits` are what can differ apart from the
   * lab.
   */
  test?(figures: F): { readonly key: string; readonly traits: readonly string[] };
}
