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
  /** Returns the outcome. @param hasStopped whether the result's run ended early */
  getOutcome(figures: F, hasStopped?: boolean): ResultOutcome;
  /** Returns what was tested, e.g. `Split brain`. May be empty. */
  getSubject(figures: F): string;
  /** Returns the sentences below the outcome. Only defined for kinds whose figures suffice for that. */
  getLead?(figures: F, hasStopped: boolean): string;
  /** Returns the key figures: at most four, and the same ones for every result of the kind. */
  listFigures(figures: F): readonly ResultFigure[];
  /**
   * Identifies the test, for the section "The same test before". Runs of the same test have equal keys, and `traits`
   * lists what can differ between them besides the lab.
   */
  identifyTest?(figures: F): { readonly key: string; readonly traits: readonly string[] };
}
