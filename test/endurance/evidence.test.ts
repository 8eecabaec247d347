import { afterAll, describe, expect, test } from 'vitest';
import type { Trouble } from '../../electron/core/recipes/troubles/trouble.ts';
import type { CaseContext } from '../../electron/features/trials/recipe-test/case.ts';
import { prepareLabWithWrite } from '../../electron/features/trials/recipe-test/writing/faults.ts';
import { FaultStepRunner } from '../../electron/features/trials/scripted/fault-step-runner.ts';
import { formatWarningLines, hasExpectedWarning } from '../../electron/features/trials/scripted/judge-warnings.ts';
import { getLabSizeAndSettings } from '../../electron/features/trials/scripted/lab-shape.ts';
import { RoleAssignment } from '../../electron/features/trials/scripted/role-assignment.ts';
import { SimulatedUser } from '../../electron/features/trials/scripted/simulated-user.ts';
import { findInterruption } from '../../shared/verdict/interruption.ts';
import { caseOptions, expectNoFailure, useCaseRunner } from '../troubles/live-cases.ts';
import { hasRecording, readRecording } from '../troubles/recording.ts';
import { getRecipeSubject, subjectNames } from '../troubles/subjects.ts';
import { findShownTraces, leavesTrace } from '../troubles/traces.ts';

// Measures in how many troubles the evidence of a fresh `inspect` shows the cause. It uses no table of causes.

/** The share of the troubles with a trace in which the evidence has to show it. */
const minShare = 0.8;
/** The time that a lab has to show a trouble, in addition to its failover time. */
const timeToShowMs = 60_000;

const isShownByTrouble = new Map<string, boolean>();

afterAll(() => {
  const missed = [...isShownByTrouble].flatMap(([id, isShown]) => (isShown ? [] : [id]));
  const { size } = isShownByTrouble;
  console.info(`The evidence shows ${size - missed.length} of ${size} traces. Missed: ${missed.join(', ') || 'none'}.`);
  expect(size - missed.length).toBeGreaterThanOrEqual(minShare * size);
});

/**
 * Stages a trouble, waits for its warning, and inspects the lab as a new process does.
 * @returns the warnings of both views, and the evidence of the second. Null if the trouble has not shown
 */
async function inspectTrouble(context: CaseContext, trouble: Trouble) {
  const { recipe, reportProgress } = context;
  const { lab, roles, failoverTimeoutMs } = await prepareLabWithWrite(
    context,
    getLabSizeAndSettings(recipe, trouble.nodes, trouble.settings),
  );
  const roleAssignment = new RoleAssignment(lab.view, roles);
  const runner = new FaultStepRunner(await SimulatedUser.create(lab, trouble.loses), roleAssignment, reportProgress);
  if (!(await runner.run(trouble.stage))) return null;
  const nodes = trouble.says?.about === undefined ? [] : roleAssignment.requireNodes(trouble.says.about);
  const isShown = () =>
    hasExpectedWarning(lab.view, trouble.says ?? {}, nodes) && leavesTrace(trouble, lab.view.warnings);
  await lab.waitUntil(failoverTimeoutMs + timeToShowMs, isShown);
  if (!isShown()) return null;
  const watchedWarnings = lab.view.warnings;
  const inspect = () => lab.client.call('lab.inspect', { lab: lab.name, usage: false, afresh: true }, lab.signal);
  let view = await inspect();
  // On a busy machine, a view can lack what took too long to read, or be about the machine instead of the lab.
  const isIncomplete = () => view.unsettled === true || findInterruption(view) !== null;
  const hasGaps = () => view.evidence?.some(({ gaps }) => gaps !== undefined) === true;
  for (let retry = 0; retry < 3 && (isIncomplete() || hasGaps()); retry++) view = await inspect();
  if (isIncomplete()) throw new Error(`The inspection is incomplete: ${formatWarningLines(view).join(' ')}`);
  return { warnings: [...watchedWarnings, ...view.warnings], evidence: view.evidence ?? [] };
}

describe.each(subjectNames)('%s', (name) => {
  const subject = getRecipeSubject(name);
  const runCase = useCaseRunner(subject);
  // Of a trouble that sibling recipes share, only one has a recording.
  for (const trouble of subject.troubles.filter((one) => hasRecording(name, one.name))) {
    const recorded = readRecording(name, trouble.name).find(({ kind }) => kind === 'staged');
    if (!leavesTrace(trouble, recorded?.observed.warnings ?? [])) continue;

    test(`${trouble.name}`, { timeout: caseOptions.timeout }, async ({ skip }) => {
      const id = `${name} ${trouble.name}`;
      const run = async (context: CaseContext) => {
        const inspection = await inspectTrouble(context, trouble);
        if (inspection === null) return;
        const { warnings, evidence } = inspection;
        const traces = findShownTraces(trouble, warnings, evidence);
        isShownByTrouble.set(id, traces.length > 0);
        const miss = JSON.stringify({ warnings: warnings.map(({ code, quote }) => [code, quote?.text]), evidence });
        console.info(`${id}: ${traces.length > 0 ? `shown by ${traces.join('; ')}` : `missed: ${miss}`}`);
      };
      const { ended } = await runCase({ id, title: trouble.title, run }, { usesUpLab: true });
      expectNoFailure(ended);
      skip(!isShownByTrouble.has(id), 'it has left no trace this time');
    });
  }
});
