import type { RecipeFile } from '../../recipe-folders/format/recipe-file.ts';
import type { Bench } from './lab/bench.ts';
import type { Check } from './report.ts';

/** What a case works with. */
export interface Trying {
  /** Of the case. */
  readonly id: string;
  readonly file: RecipeFile;
  readonly bench: Bench;
  /** Leaves out the kills after which the verdict promises nothing. They take longest, and can only end in a warning. */
  readonly quick: boolean;
  /** The kills that any case of this run has begun, with the id of that case. */
  readonly tried: Map<string, string>;
  report(check: Check): void;
  /** Says what is being done. */
  note(words: string): void;
}

/** One line of `quorate recipe test --list`. Each can run alone. */
export interface Case {
  /** `GROUP/NAME`. */
  readonly id: string;
  readonly title: string;
  /** It is part of a quick run. */
  readonly quick?: true;
  /** @throws LabError if a step of the recipe fails, which fails the case; 'cancelled', 'engine/*' */
  run(trying: Trying): Promise<void>;
}

/** A check with two outcomes. @param wrong what happened instead of the claim; null if nothing did */
export function checkOf(what: string, claimed: string, wrong: string | null, details: readonly string[] = []): Check {
  if (wrong === null) return { what, claimed, happened: 'as claimed', result: 'passed' };
  return { what, claimed, happened: wrong, result: 'failed', details };
}
