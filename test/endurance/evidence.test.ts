import { afterAll, describe, expect, test } from 'vitest';
import type { CaseContext } from '../../electron/features/trials/recipe-test/case.ts';
import type { JudgedMoment } from '../../electron/features/trials/recipe-test/moment.ts';
import { caseOptions, expectNoFailure, useCaseRunner } from '../troubles/live-cases.ts';
import { hasRecording, readRecording } from '../troubles/recording.ts';
import { getRecipeSubject, subjectNames } from '../troubles/subjects.ts';
import { findShownTraces, leavesTrace } from '../troubles/traces.ts';

// Measures in how many troubles the evidence of a fresh `inspect` shows the cause. It uses no table of causes.

/** The share of the troubles with a trace in which the evidence has to show it. */
const minShare = 0.8;

const isShownByTrouble = new Map<string, boolean>();

afterAll(() => {
  const missed = [...isShownByTrouble].flatMap(([id, isShown]) => (isShown ? [] : [id]));
  const { size } = isShownByTrouble;
  console.info(`The evidence shows ${size - missed.length} of ${size} traces. Missed: ${missed.join(', ') || 'none'}.`);
  expect(size - missed.length).toBeGreaterThanOrEqual(minShare * size);
});

describe.each(subjectNames)('%s', (name) => {
  const subject = getRecipeSubject(name);
  const run = useCaseRunner(subject);
  const cases = subject.series.flatMap((series) => series.cases);
  // Of a trouble that sibling recipes share, only one has a recording.
  for (const trouble of subject.troubles.filter((one) => hasRecording(name, one.name))) {
    const recorded = readRecording(name, trouble.name).find(({ kind }) => kind === 'staged');
    const testCase = cases.find(({ id }) => id === `troubles/${trouble.name}`);
    if (testCase === undefined || !leavesTrace(trouble, recorded?.observed.warnings ?? [])) continue;

    test(`${testCase.id}`, { timeout: caseOptions.timeout }, async ({ skip }) => {
      const moments: JudgedMoment[] = [];
      const runWitnessed = (context: CaseContext) =>
        testCase.run({ ...context, onJudgedMoment: (moment) => void moments.push(moment) });
      const { ended } = await run({ ...testCase, run: runWitnessed }, { skipsSlowKills: true });
      const view = moments.find(({ kind }) => kind === 'initial poll')?.view;
      if (view === undefined) expectNoFailure(ended);
      const warnings = moments.flatMap((one) =>
        ['staged', 'initial poll'].includes(one.kind) ? one.view.warnings : [],
      );
      skip(view === undefined || !leavesTrace(trouble, warnings), 'it has left no trace this time');
      const traces = findShownTraces(trouble, warnings, view?.evidence ?? []);
      isShownByTrouble.set(`${name} ${trouble.name}`, traces.length > 0);
      const miss = JSON.stringify({ quotes: warnings.flatMap(({ quote }) => quote ?? []), evidence: view?.evidence });
      console.info(
        `${name} ${trouble.name}: ${traces.length > 0 ? `shown by ${traces.join('; ')}` : `missed: ${miss}`}`,
      );
      expectNoFailure(ended);
    });
  }
});
