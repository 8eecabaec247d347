import type { RecipeFile } from '../../../core/recipe-folders/format/recipe-file.ts';
import type { Tested } from '../scripted/tested.ts';
import type { Bench } from './lab/bench.ts';
import type { Check } from './report.ts';
import type { Moment } from './moment.ts';

/**
 * What one case of `quorate recipe test` works with: the recipe, a lab fixture (`bench`), and callbacks for its results
 * and progress.
 */
export interface Trying<R extends Tested = Tested> {
  /** The id of the case. */
  readonly id: string;
  readonly recipe: R;
  readonly bench: Bench;
  /** Skips the kills after which the headline promises nothing. They take longest, and can only end in a warning. */
  readonly quick: boolean;
  /** The kills that any case of this run has begun, each with the id of that case, so that none is repeated. */
  readonly tried: Map<string, string>;
  /**
   * Skips a trouble's kills that need it to be staged a second time, or that have to wait for a failover that never
   * comes.
   */
  readonly skipsSlowKills: boolean;
  report(check: Check): void;
  /** Receives each view that the case judges, so that it can be recorded. */
  witness(moment: Moment): void;
  /** Reports what the case is currently doing. */
  note(text: string): void;
}

/** One case of a recipe test, which is one line of `quorate recipe test --list`. Each case can run alone. */
export interface Case<R extends Tested = Tested> {
  /** `GROUP/NAME`. */
  readonly id: string;
  readonly title: string;
  /** Set if the case is part of a quick run. */
  readonly quick?: true;
  /** Runs the case. @throws LabError if a step of the recipe fails, which fails the case; 'cancelled', 'engine/*' */
  readonly run: (context: Trying<R>) => Promise<void>;
}

/** The context of the cases that test the scripts of a recipe folder. */
export type FolderTrying = Trying<RecipeFile>;
/** A case that only applies to a recipe folder, not to a built-in recipe. */
export type FolderCase = Case<RecipeFile>;

/**
 * Builds a check that either passes or fails.
 * @param failure what happened instead of the claim; null if the claim held
 */
export function checkOf(what: string, claimed: string, failure: string | null, details: readonly string[] = []): Check {
  if (failure === null) return { what, claimed, happened: 'as claimed', result: 'passed' };
  return { what, claimed, happened: failure, result: 'failed', details };
}
