import { setMaxListeners } from 'node:events';
import { LabError, toWireError } from '../../../../shared/errors.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import type { RecipeTestCase } from './case.ts';
import { LabFixture, type LabFixtureOptions } from './lab/lab-fixture.ts';
import { removeAbandonedLabs, reserveTestLabNames } from './lab/names.ts';
import { listPlanCases, type CaseSequence, type TestPlan } from './plan.ts';
import { getElapsedSeconds, type CaseResult, type TestReport } from './report.ts';
import { runCase } from './run-case.ts';

export interface RunRecipeTestOptions extends Omit<LabFixtureOptions, 'createLabName'> {
  /** How many labs run at the same time. */
  readonly parallelLabCount: number;
  /** Skips the kills after which the headline promises nothing, which take longest. */
  readonly quick: boolean;
  /** Stops the test at the first case that fails, and leaves its lab as it is. */
  readonly keepsFailedLab: boolean;
  /** Called with what a case is doing. `id` is null for progress of the whole test. */
  readonly onProgress: (id: string | null, text: string) => void;
  readonly onCaseResult: (result: CaseResult) => void;
}

export interface RecipeTestOutcome {
  readonly report: TestReport;
  /** The error that ended the test early and is not the recipe's fault, e.g. Ctrl-C or an engine failure. */
  readonly error?: unknown;
}

/**
 * Runs `quorate recipe test`: executes the cases of a plan in temporary labs, several in parallel, and removes these
 * labs, even after a cancellation.
 */
export async function runRecipeTest(plan: TestPlan, options: RunRecipeTestOptions): Promise<RecipeTestOutcome> {
  const startedAt = Date.now();
  await removeAbandonedLabs(options.backend, (text) => options.onProgress(null, text));
  const labNames = await reserveTestLabNames();
  const test = new RecipeTest(options, () => labNames.next());
  // `{ error }` if the test was interrupted, and otherwise empty.
  const errorField = await test.run(plan).then(
    () => ({}),
    (error: unknown) => ({ error }),
  );
  labNames.release();
  const cases = listPlanCases(plan).map(
    ({ id, title }): CaseResult => test.results.get(id) ?? { id, title, result: 'not-run', seconds: 0, checks: [] },
  );
  const wasInterrupted = 'error' in errorField;
  const passed = !wasInterrupted && cases.every(({ result }) => result !== 'failed' && result !== 'not-run');
  return {
    ...errorField,
    report: { scope: plan.scope, passed, seconds: getElapsedSeconds(startedAt), cases, kept: test.keptLabs },
  };
}

/**
 * Executes a plan. The basic cases run first, in one lab, and a failure among them ends the test. The sequences (lists
 * of cases that share a lab) are then spread over the parallel labs.
 */
class RecipeTest {
  readonly results = new Map<string, CaseResult>();
  /** The labs that were left in place because of `keepsFailedLab`. */
  readonly keptLabs: string[] = [];
  /** The kills that have been tried, each with the id of its case, so that no other case repeats them. */
  readonly #triedKills = new Map<string, string>();
  /** Cancels the cases that are running in the other labs. */
  readonly #stopController = new AbortController();

  constructor(
    private readonly options: RunRecipeTestOptions,
    private readonly nextName: () => string,
  ) {}

  async run({ basicCases, sequences }: TestPlan): Promise<void> {
    const { parallelLabCount, signal } = this.options;
    const combinedSignal = AbortSignal.any([signal, this.#stopController.signal]);
    // The scripts of all labs listen to this signal, and Node warns about more than ten listeners.
    setMaxListeners(Infinity, combinedSignal);
    // Each fixture deploys and holds one lab at a time.
    const createFixture = () =>
      new LabFixture({ ...this.options, createLabName: this.nextName, signal: combinedSignal });
    const firstFixture = createFixture();
    const fixtures = [firstFixture, ...Array.from({ length: parallelLabCount - 1 }, createFixture)];
    const pendingSequences = [...sequences];
    const runPendingSequences = async (labFixture: LabFixture) => {
      // The first fixture takes sequences from the front, since those can reuse the lab of the basic cases. The other
      // fixtures begin with the long sequences at the end.
      const takeNextSequence = () => (labFixture === firstFixture ? pendingSequences.shift() : pendingSequences.pop());
      for (let sequence = takeNextSequence(); sequence !== undefined; sequence = takeNextSequence())
        await this.#runSequence(labFixture, sequence);
      await labFixture.destroyLab();
    };
    const stopOthers = (error: unknown) => {
      this.#stopController.abort();
      throw error;
    };
    try {
      for (const basicCase of basicCases) {
        const result = await this.#runCase(firstFixture, basicCase);
        if (result === 'failed') return;
      }
      await waitForAll(fixtures.map((labFixture) => runPendingSequences(labFixture).catch(stopOthers)));
    } catch (error) {
      // If the user has not cancelled, `cancelled` comes from `#stopAndKeepLab`, and is no error.
      if (signal.aborted || toWireError(error).code !== 'cancelled') throw error;
    } finally {
      await waitForAll(fixtures.map((labFixture) => labFixture.destroyLab()));
    }
  }

  async #runSequence(labFixture: LabFixture, { cases, usesUpLab }: CaseSequence): Promise<void> {
    for (const testCase of cases) await this.#runCase(labFixture, testCase);
    if (usesUpLab) await labFixture.destroyLab();
  }

  /**
   * Runs a case and records its result. After a failure, it discards the lab, or with `keepsFailedLab` stops the test.
   */
  async #runCase(labFixture: LabFixture, testCase: RecipeTestCase): Promise<CaseResult['result']> {
    const { recipe, quick, keepsFailedLab, signal, onProgress, onCaseResult } = this.options;
    if (signal.aborted || this.#stopController.signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    const reportProgress = (text: string) => onProgress(testCase.id, text);
    const outcome = await runCase(
      testCase,
      {
        recipe,
        labFixture,
        skipsUnpromisedKills: quick,
        triedKills: this.#triedKills,
        skipsSlowKills: false,
        reportProgress,
        onJudgedMoment: () => undefined,
      },
      signal,
    );
    const { result } = outcome.caseResult;
    this.results.set(testCase.id, outcome.caseResult);
    if (result !== 'not-run') onCaseResult(outcome.caseResult);
    if ('error' in outcome) throw outcome.error;
    if (result === 'failed') await (keepsFailedLab ? this.#stopAndKeepLab(labFixture) : labFixture.destroyLab());
    return result;
  }

  async #stopAndKeepLab(labFixture: LabFixture): Promise<void> {
    this.#stopController.abort();
    const lab = await labFixture.handOverToUser();
    if (lab !== null) this.keptLabs.push(lab);
  }
}
