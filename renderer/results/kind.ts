import type { MarkKind } from '../parts/kinds.ts';

/** The outcome of a result in a few words, as the Results page shows it. */
export interface ResultOutcome {
  /** The status mark, or null if the outcome is neither good nor bad. */
  readonly mark: MarkKind | null;
  /** The outcome, e.g. `68 of 126 writes lost`. */
  readonly title: string;
}

/** A key figure of a result, formatted with its unit. */
export interface ResultFigure {
  readonly name: string;
  readonly value: string;
  readonly isBad?: boolean;
}

/** The functions that turn the stored figures `F` of one kind of result into texts for the Results page. */
export interface ResultKindFormatter<F> {
  /** Returns the outcome. @param hasEndedEarly whether the run that produced the result ended early */
  getOutcome(figures: F, hasEndedEarly?: boolean): ResultOutcome;
  /** Returns what was tested, e.g. `Split brain`. May be empty. */
  getSubject(figures: F): string;
  /**
   * Returns the sentences below the outcome. Missing for kinds of result whose figures are not enough to write them.
   */
  getSummary?(figures: F, hasEndedEarly: boolean): string;
  /** Returns the key figures: at most four, and the same ones for every result of the kind. */
  listFigures(figures: F): readonly ResultFigure[];
  /**
   * Identifies the test, so that the page can list earlier runs of it. Runs of the same test have equal keys.
   * `variations` are the details in which such runs can differ, besides the lab.
   */
  identifyTest?(figures: F): { readonly key: string; readonly variations: readonly string[] };
}
