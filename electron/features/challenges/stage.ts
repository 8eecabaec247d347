import { LabError } from '../../../shared/errors.ts';
import { explainUnhealthy } from '../../../shared/verdict/health.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import type { Trouble } from '../../core/recipes/troubles/trouble.ts';
import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import type { RecipeUnderTest } from '../trials/scripted/recipe-under-test.ts';
import { RoleAssignment } from '../trials/scripted/role-assignment.ts';
import { FaultStepRunner } from '../trials/scripted/fault-step-runner.ts';
import { SimulatedUser } from '../trials/scripted/simulated-user.ts';
import { CanaryClient } from '../trials/scripted/canary-client.ts';
import type { ChallengeTask } from './choose.ts';
import { buildSymptomReport, buildInitialHints } from './diagnose.ts';
import { awaitEffect, createNoEffectError } from './effect.ts';
import { listEnabledUnits } from './enabled-units.ts';
import type { ChallengeSetUp, StagedTrouble } from './record.ts';
import { measureRedundancy } from './redundancy.ts';

/** How long a new lab may take to become healthy. Like the times below, it is multiplied by the timeout factor. */
const healthyTimeoutMs = 60_000;
/** How long a trouble's warning may take to appear, in addition to the recipe's failover time. */
const warningTimeoutMs = 60_000;
/** A trouble that may heal by itself counts as harmless if the lab is healthy after this time. */
const harmlessAfterMs = 15_000;

/**
 * Sets up a challenge in a new lab: waits until the lab is healthy, writes data, and stages the first of the tasks that
 * has an effect. A *task* is a list of one or two troubles.
 * The result includes the *report*: the symptom that the learner is told. The last trouble of the task either has a
 * fixed report, or the report describes the lab once that trouble's warning has appeared. A warning can take half a
 * minute, so with a fixed report it is not awaited here, and `noticeBy` gives the deadline for it instead.
 * @throws LabError 'step/timeout' | 'command/*' | 'cancelled'
 */
export async function stageChallenge(
  recipeUnderTest: RecipeUnderTest,
  lab: TestedLab,
  tasks: readonly ChallengeTask[],
): Promise<ChallengeSetUp> {
  // Warnings alone do not make a new lab unusable.
  const describeProblem = () => explainUnhealthy({ ...lab.view, warnings: [] });
  const isHealthy = await lab.waitUntil(healthyTimeoutMs * lab.timeoutFactor, () => describeProblem() === null);
  if (!isHealthy) throw new LabError('step/timeout', `The new lab does not work: ${describeProblem()}.`);
  const initialRedundancy = measureRedundancy(lab.view);
  const client = new CanaryClient(recipeUnderTest, lab);
  // The simulated user runs the commands and actions that cause the troubles.
  const [user, rowNumbers, enabledUnits] = await Promise.all([
    SimulatedUser.create(lab),
    writeData(client),
    listEnabledUnits(lab),
  ]);
  for (const task of tasks) {
    // Maps the roles by which troubles name their nodes, such as `leader`, to the nodes that have them now.
    const roles = new RoleAssignment(lab.view, client.roles);
    const stagedTroubles = await stageTask(client, user, roles, task);
    const lastTrouble = task.at(-1);
    if (lastTrouble !== undefined && stagedTroubles !== null) {
      const secondTroubleNote = task.length > 1 ? ' Something else is wrong, too.' : '';
      return {
        report: `${buildSymptomReport(lab.view, lastTrouble, roles, initialRedundancy)}${secondTroubleNote}`,
        series: client.series,
        rows: rowNumbers,
        before: initialRedundancy,
        enabledUnits,
        troubles: stagedTroubles,
        ...(hasFixedReport(lastTrouble) && { noticeBy: Date.now() + getWarningTimeoutMs(client) }),
      };
    }
    // This task has had no effect, or only part of it. The next one can only be tried if the lab is still healthy.
    if (explainUnhealthy(lab.view) !== null) break;
  }
  throw createNoEffectError();
}

/**
 * Stages the troubles of a task one after the other. Returns them in the order in which they are repaired, which is the
 * reverse. Returns null as soon as one cannot be staged.
 */
async function stageTask(
  client: CanaryClient,
  user: SimulatedUser,
  roles: RoleAssignment,
  task: ChallengeTask,
): Promise<StagedTrouble[] | null> {
  const stagedTroubles: StagedTrouble[] = [];
  for (const trouble of task) {
    // A trouble must have taken effect before the next one is staged, and before a report describes the lab.
    const isLastTrouble = trouble === task.at(-1);
    const waitsForWarning = !isLastTrouble || !hasFixedReport(trouble);
    const staged = await stageTrouble(client, user, roles, trouble, waitsForWarning);
    if (staged === null) return null;
    stagedTroubles.unshift(staged);
  }
  return stagedTroubles;
}

/** Writes one row from each node, and waits until all replicas have the last one. @returns the numbers of the rows */
async function writeData(client: CanaryClient): Promise<readonly number[]> {
  const createFailure = () =>
    new LabError('command/failed', 'The data of the challenge could not be written.', {
      detail: client.lastFailureOutput.join('\n'),
    });
  const { workingNodes } = client;
  if ((await client.runUntilSuccess('prepare')) === null) throw createFailure();
  const rowNumbers: number[] = [];
  const writeOn = async (node: string) => {
    const rowNumber = await client.write([node]);
    if (rowNumber === null) throw createFailure();
    rowNumbers.push(rowNumber);
  };
  await waitForAll(client.lab.clientNodes.map(writeOn));
  if ((await client.findNodesMissingWrite(rowNumbers.at(-1) ?? 0, workingNodes)).length > 0) throw createFailure();
  return rowNumbers;
}

/**
 * Whether the trouble defines its own report and cannot heal, so that the report is true without inspecting the lab.
 */
const hasFixedReport = ({ challenge, mayHeal }: Trouble): boolean => challenge?.report != null && mayHeal !== true;

const getWarningTimeoutMs = ({ lab, failoverTimeoutMs }: CanaryClient): number =>
  failoverTimeoutMs + warningTimeoutMs * lab.timeoutFactor;

/**
 * Stages one trouble. The result holds the learner's hints for it: those from the trouble's definition and, if the
 * warning is awaited, those from the warning. Returns null if the trouble has no effect in this lab, or no repair is
 * known.
 */
async function stageTrouble(
  client: CanaryClient,
  user: SimulatedUser,
  roles: RoleAssignment,
  trouble: Trouble,
  waitsForWarning: boolean,
): Promise<StagedTrouble | null> {
  const { lab } = client;
  const { says: expectedWarning, mayHeal, stage: faultSteps } = trouble;
  const isHarmless = expectedWarning === null;
  if (isHarmless) return null;
  const faultRunner = new FaultStepRunner(user, roles, () => undefined);
  const isStaged = await faultRunner.run(faultSteps);
  if (!isStaged) return null;
  const initialHints = buildInitialHints(lab.view, trouble, roles, user.recipe.actions);
  if (!waitsForWarning) return initialHints;
  const startedAt = Date.now();
  const hasHealed = () =>
    mayHeal === true && lab.headline.healthy && Date.now() - startedAt > harmlessAfterMs * lab.timeoutFactor;
  return awaitEffect(lab, trouble, initialHints, user.recipe.actions, {
    timeoutMs: getWarningTimeoutMs(client),
    shouldStop: hasHealed,
  });
}
