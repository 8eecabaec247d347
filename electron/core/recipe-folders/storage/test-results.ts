import * as v from 'valibot';
import { recipeHash, recipeTestResult, type RecipeTestResult } from '../../../../shared/model/recipe-folder.ts';
import { ResultLines } from '../../../lib/state/result-lines.ts';
import type { ApprovalStore } from './approval-store.ts';

const storedTest = v.object({ hash: recipeHash, at: v.number(), result: recipeTestResult });

/** How many versions of recipes have a result. */
const mostTests = 200;

const scopes = ['part', 'quick', 'full'] as const;

/** The last result of `quorate recipe test` for each version of a recipe, among the results of the other trials. */
export class TestResults {
  readonly #lines: ResultLines<v.InferOutput<typeof storedTest>>;

  /** @param file see `resultsFile` @param approvals released versions kept the results there */
  constructor(
    file: string,
    private readonly approvals: Pick<ApprovalStore, 'records'>,
  ) {
    this.#lines = new ResultLines(file, { schema: storedTest, most: mostTests, keyOf: ({ hash }) => hash });
  }

  of(hash: string): RecipeTestResult | undefined {
    return [...this.#lines.list(), ...this.approvals.records().tests].find((one) => one.hash === hash)?.result;
  }

  /**
   * A failure always counts. A pass only replaces the result of a run that had no more cases.
   * @throws Error of the file system
   */
  async keep(hash: string, result: RecipeTestResult): Promise<void> {
    const before = this.of(hash);
    if (before && result.passed && scopes.indexOf(result.scope) < scopes.indexOf(before.scope)) return;
    await this.#lines.add({ hash, at: result.endedAt, result });
  }

  /** Calls back after each change by any process. @returns a function that stops this */
  watch(onChange: () => void): () => void {
    return this.#lines.onChange(onChange);
  }
}
