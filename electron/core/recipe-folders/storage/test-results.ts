import * as v from 'valibot';
import { recipeHash, recipeTestResult, type RecipeTestResult } from '../../../../shared/model/recipe-folder.ts';
import { ResultLines } from '../../../lib/state/result-lines.ts';
import type { ApprovalStore } from './approval-store.ts';

const storedTest = v.object({ hash: recipeHash, at: v.number(), result: recipeTestResult });

/** The maximum number of recipe versions whose test result is retained. */
const maxTestResults = 200;

/** How much of the test was run, from the smallest scope to the largest. */
const scopesBySize = ['part', 'quick', 'full'] as const;

/**
 * Stores the latest result of `quorate recipe test` for each version of a recipe, alongside the results of the other
 * trials.
 */
export class RecipeTestResults {
  readonly #resultLines: ResultLines<v.InferOutput<typeof storedTest>>;

  /** @param approvals the store in which earlier releases saved these results */
  constructor(
    resultsFilePath: string,
    private readonly approvals: Pick<ApprovalStore, 'readRecords'>,
  ) {
    this.#resultLines = new ResultLines(resultsFilePath, {
      schema: storedTest,
      maxCount: maxTestResults,
      keyOf: ({ hash }) => hash,
    });
  }

  find(hash: string): RecipeTestResult | undefined {
    const tests = this.#resultLines.list();
    const testsOfEarlierReleases = this.approvals.readRecords().tests;
    return [...tests, ...testsOfEarlierReleases].find((test) => test.hash === hash)?.result;
  }

  /**
   * Stores a result. A failure always replaces the previous result. A pass replaces it only if its scope is at least as
   * large.
   * @throws Error of the file system
   */
  async store(hash: string, result: RecipeTestResult): Promise<void> {
    const previousResult = this.find(hash);
    const hasSmallerScope =
      previousResult !== undefined && scopesBySize.indexOf(result.scope) < scopesBySize.indexOf(previousResult.scope);
    if (result.passed && hasSmallerScope) return;
    await this.#resultLines.add({ hash, at: result.endedAt, result });
  }

  /** Calls `onChange` after each change by any process. @returns a function that unsubscribes */
  watch(onChange: () => void): () => void {
    return this.#resultLines.onChange(onChange);
  }
}
