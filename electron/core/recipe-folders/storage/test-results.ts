import * as v from 'valibot';
import { recipeHash, recipeTestResult, type RecipeTestResult } from '../../../../shared/model/recipe-folder.ts';
import { ResultLines } from '../../../lib/state/result-lines.ts';
import type { ApprovalStore } from './approval-store.ts';

const storedTest = v.object({ hash: recipeHash, at: v.number(), result: recipeTestResult });

/** The maximum number of recipe versions whose test result is retained. */
const maxTestResults = 200;

/** How much of the test was run, from the smallest scope to the largest. */
const scopes = ['part', 'quick', 'full'] as const;

/**
 * Stores the latest result of `quorate recipe test` for each version of a recipe, alongside the results of the other
 * trials.
 */
export class RecipeTestResults {
  readonly #lines: ResultLines<v.InferOutput<typeof storedTest>>;

  /** @param file see `getResultsFilePath` @param approvals the store in which earlier releases saved these results */
  constructor(
    file: string,
    private readonly approvals: Pick<ApprovalStore, 'records'>,
  ) {
    this.#lines = new ResultLines(file, { schema: storedTest, maxCount: maxTestResults, keyOf: ({ hash }) => hash });
  }

  find(hash: string): RecipeTestResult | undefined {
    return [...this.#lines.list(), ...this.approvals.records().tests].find((one) => one.hash === hash)?.result;
  }

  /**
   * Stores a result. A failure always replaces the previous result. A pass replaces it only if its scope is at least as
   * large.
   * @throws Error of the file system
   */
  async store(hash: string, result: RecipeTestResult): Promise<void> {
    const before = this.find(hash);
    if (before && result.passed && scopes.indexOf(result.scope) < scopes.indexOf(before.scope)) return;
    await this.#lines.add({ hash, at: result.endedAt, result });
  }

  /** Calls `onChange` after each change by any process. @returns a function that unsubscribes */
  watch(onChange: () => void): () => void {
    return this.#lines.onChange(onChange);
  }
}
