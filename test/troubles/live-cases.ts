import { setMaxListeners } from 'node:events';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { caseLines } from '../../electron/cli/recipes/test-lines.ts';
import { directClient } from '../../electron/lib/rpc/direct-client.ts';
import type { Case } from '../../electron/features/trials/recipe-test/case.ts';
import { backendOf } from '../../electron/features/trials/scripted/backend-of.ts';
import { Bench } from '../../electron/features/trials/recipe-test/lab/bench.ts';
import { removeAbandonedLabs, reserveNames } from '../../electron/features/trials/recipe-test/lab/names.ts';
import type { Moment } from '../../electron/features/trials/recipe-test/moment.ts';
import type { CaseResult } from '../../electron/features/trials/recipe-test/report.ts';
import { runCase } from '../../electron/features/trials/recipe-test/run-case.ts';
import { createWorkbench } from '../../electron/backend/workbench.ts';
import { buildCli, ownState } from '../engine/quorate.ts';
import { isOneIn, sampleSeed } from '../runner/sample.ts';
import { isInSample } from './case-sample.ts';
import { recordMoment } from './recorder.ts';
import { hasRecording, writeRecording, type RecordedMoment } from './recording.ts';
import { caseIdsOf, recipesSharing, subjectNamed, type RecipeSubject } from './subjects.ts';

export const caseOptions = { timeout: 1_200_000, tags: ['independent'] };

/** Runs the cases of `quorate recipe test` in this process. A lab that a case leaves intact serves the next one. */
export function useCaseRunner({ recipe, tested, file }: RecipeSubject) {
  const { signal } = new AbortController();
  setMaxListeners(Infinity, signal);
  const tried = new Map<string, string>();
  let bench: Bench;
  beforeAll(async () => {
    await buildCli();
    vi.stubEnv('XDG_STATE_HOME', ownState.XDG_STATE_HOME);
    const workbench = createWorkbench({ scope: 'asked', keepsPast: false });
    const backend = backendOf(file, { ...workbench, client: directClient(() => workbench.handlers) });
    await backend.client.call('engine.look', {});
    await removeAbandonedLabs(backend, console.info);
    const names = await reserveNames();
    bench = new Bench({
      backend,
      recipe: tested,
      request: { recipe: recipe.info.kind },
      nextName: () => names.next(),
      signal,
    });
    return async () => {
      await bench.discard();
      names.release();
      await workbench.close();
    };
  }, 300_000);
  afterAll(() => void vi.unstubAllEnvs());

  return async (one: Case, { skipsSlowKills = false, usesUpLab = false } = {}) => {
    const moments: RecordedMoment[] = [];
    const witness = (moment: Moment) => void moments.push(recordMoment(moment));
    const context = { recipe: tested, bench, quick: false, tried, skipsSlowKills, witness, note: () => undefined };
    const { ended, error } = await runCase(one, context, signal);
    if (usesUpLab || ended.result === 'failed' || error !== undefined) await bench.discard();
    if (error !== undefined) throw error;
    return { ended, moments };
  };
}

/** Fails with the report of `quorate recipe test`. */
export function expectNoFailure(ended: CaseResult): void {
  const report = caseLines(ended).join('\n');
  // Vitest only prints failures at the end, which can be hours away.
  if (ended.result === 'failed' || ended.result === 'warning') console.info(report);
  if (ended.result === 'failed') expect.fail(report);
}

/**
 * `npm run record` sets it. `all` renews the recording of each trouble, and `missing` only runs those that have none.
 */
const recordMode = process.env['RECORD'];

/** The sibling whose folder has the recording of a trouble. */
const recordedOn = (name: string, trouble: string) =>
  recipesSharing(name, trouble).find((recipe) => hasRecording(recipe, trouble));

const troubleOf = (id: string) => /^troubles\/(.*)/.exec(id)?.[1];

function isChosen(name: string, id: string): boolean {
  if (recordMode === undefined) return sampleSeed === undefined || isInSample(name, id, sampleSeed);
  const trouble = troubleOf(id);
  if (trouble === undefined) return false;
  const recorded = recordedOn(name, trouble);
  // Any fixed seed will do: it only has to give a common trouble to one sibling.
  return recorded === undefined ? isInSample(name, id, '1') : recordMode === 'all' && recorded === name;
}

/**
 * Defines a test for each case of `quorate recipe test`. A trouble that passes is recorded, unless it has a recording.
 */
export function testCasesOf(name: string): void {
  const subject = subjectNamed(name);
  const run = useCaseRunner(subject);
  if (!caseIdsOf(name).some((id) => isChosen(name, id))) test.skip(`${name} has all its recordings`);
  for (const { cases, usesUpLab = false } of subject.series) {
    const chosen = cases.filter(({ id }) => isChosen(name, id));
    for (const one of chosen)
      test(`${name} ${one.id}`, caseOptions, async ({ skip }) => {
        const skipsSlowKills = !isOneIn(16, one.id);
        const { ended, moments } = await run(one, { skipsSlowKills, usesUpLab: usesUpLab && one === chosen.at(-1) });
        expectNoFailure(ended);
        skip(ended.result === 'skipped', ended.checks[0]?.happened ?? 'it does not apply');
        const trouble = troubleOf(one.id);
        if (trouble !== undefined && (recordMode === 'all' || recordedOn(name, trouble) === undefined))
          writeRecording(name, trouble, moments);
      });
  }
}
