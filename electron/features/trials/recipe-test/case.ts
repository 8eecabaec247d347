import type { RecipeFile } from '../../../core/recipe-folders/format/recipe-file.ts';
import type { Tested } from '../scripted/tested.ts';
import type { Bench } from './lab/bench.ts';
import type { Check } from './report.ts';
import type { Moment } from './moment.ts';

/** What a case works with. */
export interface Trying<R extends Tested = Tested> {
  /** Of the case. */
  readonly id: string;
  readonly recipe: R;
  readonly bench: Bench;
  /**
   * Leaves out the kills after which the verdict promises nothing. They take longest, and can only end in a warning.
   */
  readonly quick: boolean;
  /** The kills that any case of this run has begun, with the id of that case. */
  readonly tried: Map<string, string>;
  /**
   * Leaves out the kills of a trouble that need a second staging, or that have to wait out a failover that never comes.
   */
  readonly skipsSlowKills: boolean;
  report(check: Check): void;
  witness(moment: Moment): void;
  /** Says what is being done. */
  note(words: string): void;
}

/** One line of `quorate recipe test --list`. Each can run alone. */
export interface Case<R extends Tested = Tested> {
  /** `GROUP/NAME`. */
  readonly id: string;
  readonly title: string;
  /** It is part of a quick run. */
  readonly quick?: true;
  /** @throws LabError if a step of the recipe fails, which fails the case; 'cancelled', 'engine/*' */
  readonly run: (trying: Trying<R>) => Promise<void>;
}

/** For the cases that test the scripts of a folder. */
export type FolderTrying = Trying<RecipeFile>;
export type FolderCase = Case<RecipeFile>;

/** A check with two outcomes. @param wrong what happened instead of the claim; null if nothing did */
export function checkOf(what: string, claimed: string, wrong: string | null, details: readonly string[] = []): Check {
  if (wrong === null) return { what, claimed, happened: 'as claimed', result: 'passed' };
  return { what, claimed, happened: wrong, result: 'failed', details };
}
