import { setMaxListeners } from 'node:events';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { formatTestCaseResult } from '../../electron/cli/recipes/test-lines.ts';
import { createDirectClient } from '../../electron/lib/rpc/direct-client.ts';
import type { RecipeTestCase } from '../../electron/features/trials/recipe-test/case.ts';
import { createRecipeTestBackend } from '../../electron/features/trials/scripted/create-backend.ts';
import { LabFixture } from '../../electron/features/trials/recipe-test/lab/lab-fixture.ts';
import { removeAbandonedLabs, reserveTestLabNames } from '../../electron/features/trials/recipe-test/lab/names.ts';
import type { JudgedMoment } from '../../electron/features/trials/recipe-test/moment.ts';
import type { CaseResult } from '../../electron/features/trials/recipe-test/report.ts';
import { runCase } from '../../electron/features/trials/recipe-test/run-case.ts';
import { createWorkbench } from '../../electron/backend/workbench.ts';
import { buildCli, testStateEnvironment } from '../engine/quorate.ts';
import { hasSecondPrimary } from '../engine/expect-safe.ts';
import { markViolation, type SafetyViolation } from '../runner/safety.ts';
import { isOneIn, isShortenedRun, sampleSeed } from '../runner/sample.ts';
import { isInSample } from './case-sample.ts';
import { recordMoment } from './recorder.ts';
import { hasRecording, readRecording, withSkippedKills, writeRecording, type RecordedMoment } from './recording.ts';
import { listRecipeCaseIds, listSiblingsWithTrouble, getRecipeSubject, type RecipeSubject } from './subjects.ts';
import { allowAllNeeds } from '../engine/allow-needs.ts';

/**
 * The Vitest options of a case: a timeout of 20 minutes, and the tag that lets a resumed run skip it once it has
 * passed.
 */
export const caseOptions = { timeout: 1_200_000, tags: ['independent'] };

/**
 * Sets up a real backend for a test file, and returns a function that runs one case of `quorate recipe test` in this
 * process and returns its result and recorded moments. A lab that a case leaves intact is reused by the next case.
 */
export function useCaseRunner({ recipe, recipeUnderTest, file }: RecipeSubject) {
  const { signal } = new AbortController();
  setMaxListeners(Infinity, signal);
  const tried = new Map<string, string>();
  let bench: LabFixture;
  beforeAll(async () => {
    await buildCli();
    vi.stubEnv('XDG_STATE_HOME', testStateEnvironment.XDG_STATE_HOME);
    const workbench = createWorkbench({ observedLabs: 'asked', retainsPastViews: false });
    const backend = createRecipeTestBackend(file, {
      ...workbench,
      client: createDirectClient(() => workbench.handlers),
    });
    await backend.client.call('engine.look', {});
    await allowAllNeeds(backend.client);
    await removeAbandonedLabs(backend, console.info);
    const names = await reserveTestLabNames();
    bench = new LabFixture({
      backend,
      recipe: recipeUnderTest,
      request: { recipe: recipe.info.kind },
      createLabName: () => names.next(),
      signal,
    });
    return async () => {
      await bench.destroyLab();
      names.release();
      await workbench.close();
    };
  }, 300_000);
  afterAll(() => void vi.unstubAllEnvs());

  return async (testCase: RecipeTestCase, { skipsSlowKills = false, usesUpLab = false } = {}) => {
    const moments: RecordedMoment[] = [];
    const witness = (moment: JudgedMoment) => void moments.push(recordMoment(moment));
    const context = {
      recipe: recipeUnderTest,
      labFixture: bench,
      skipsUnpromisedKills: false,
      triedKills: tried,
      skipsSlowKills,
      onJudgedMoment: witness,
      reportProgress: () => undefined,
    };
    const { caseResult, error } = await runCase(testCase, context, signal);
    const hasFailed = caseResult.result === 'failed' || error !== undefined;
    const isSplit = hasFailed && hasSecondPrimary(bench.lab?.view);
    if (usesUpLab || hasFailed) await bench.destroyLab();
    const ended = isSplit ? withSecondPrimary(caseResult) : caseResult;
    if (error === undefined) return { ended, moments };
    const violation = findCaseViolation(ended) ?? (isSplit ? 'second-primary' : undefined);
    throw violation === undefined ? error : markViolation(violation, error);
  };
}

/** Marks the failed checks of a case that has ended with a second primary. */
const withSecondPrimary = (ended: CaseResult): CaseResult => ({
  ...ended,
  checks: ended.checks.map((check) => (check.result === 'failed' ? { violation: 'second-primary', ...check } : check)),
});

/** Returns the violation of safety that has failed a case, if any. */
export const findCaseViolation = ({ checks }: CaseResult): SafetyViolation | undefined =>
  checks.find(({ result, violation }) => result === 'failed' && violation !== undefined)?.violation;

/** Fails the test with the report of `quorate recipe test` if the case failed. */
export function expectNoFailure(ended: CaseResult): void {
  const report = formatTestCaseResult(ended).join('\n');
  // Print the report at once: Vitest only prints failures at the end of the run, which can be hours away.
  if (ended.result === 'failed' || ended.result === 'warning') console.info(report);
  const violation = findCaseViolation(ended);
  if (violation !== undefined) throw markViolation(violation, new Error(report));
  if (ended.result === 'failed') expect.fail(report);
}

/**
 * The recording mode that `npm run record` sets. `all` renews the recording of each trouble, and `missing` only runs
 * the troubles that have none.
 */
const recordMode = process.env['RECORD'];

/**
 * Finds the recipe, among this one and its siblings (recipes of the same product), that has a recording of the trouble.
 */
const findRecordedSibling = (name: string, trouble: string) =>
  listSiblingsWithTrouble(name, trouble).find((recipe) => hasRecording(recipe, trouble));

const parseTroubleName = (id: string) => /^troubles\/(.*)/.exec(id)?.[1];

/** A shortened run has one case in this many. */
const shortenedCaseStride = 6;

function shouldRunCase(name: string, id: string): boolean {
  if (isShortenedRun && !isOneIn(shortenedCaseStride, `${name} ${id} runs`)) return false;
  if (recordMode === undefined) return sampleSeed === undefined || isInSample(name, id, sampleSeed);
  const trouble = parseTroubleName(id);
  if (trouble === undefined) return false;
  const recorded = findRecordedSibling(name, trouble);
  // Any fixed seed will do: it only has to assign a trouble that siblings share to exactly one of them.
  return recorded === undefined ? isInSample(name, id, '1') : recordMode === 'all' && recorded === name;
}

/**
 * Defines a test for each selected case of `quorate recipe test` on the recipe `name`. A trouble that passes is
 * recorded if it has no recording, if `RECORD` is `all`, or to renew this recipe's recording in a sampled run.
 */
export function defineRecipeCaseTests(name: string): void {
  const subject = getRecipeSubject(name);
  const run = useCaseRunner(subject);
  if (!listRecipeCaseIds(name).some((id) => shouldRunCase(name, id))) test.skip(`${name} has no case in this run`);
  for (const { cases, usesUpLab = false } of subject.series) {
    const chosen = cases.filter(({ id }) => shouldRunCase(name, id));
    for (const testCase of chosen)
      test(`${name} ${testCase.id}`, caseOptions, async ({ skip }) => {
        const skipsSlowKills = !isOneIn(16, testCase.id);
        const { ended, moments } = await run(testCase, {
          skipsSlowKills,
          usesUpLab: usesUpLab && testCase === chosen.at(-1),
        });
        expectNoFailure(ended);
        skip(ended.result === 'skipped', ended.checks[0]?.happened ?? 'it does not apply');
        const trouble = parseTroubleName(testCase.id);
        if (trouble !== undefined) record(name, trouble, moments, skipsSlowKills);
      });
  }
}

function record(name: string, trouble: string, moments: readonly RecordedMoment[], hasSkippedKills: boolean): void {
  if (recordMode === 'all' || findRecordedSibling(name, trouble) === undefined) writeRecording(name, trouble, moments);
  else if (sampleSeed !== undefined && hasRecording(name, trouble))
    writeRecording(name, trouble, hasSkippedKills ? withSkippedKills(moments, readRecording(name, trouble)) : moments);
}
