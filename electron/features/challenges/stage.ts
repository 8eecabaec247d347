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
import { addHintsFromWarning, buildSymptomReport, buildInitialHints } from './diagnose.ts';
import type { ChallengeSetUp, StagedTrouble } from './record.ts';
import { measureRedundancy } from './redundancy.ts';

/** These are multiplied by the lab's timeout factor. */
const timeoutsMs = {
  /**
   * The time for a new lab to become healthy. Also the time for a trouble's warning to appear, in addition to the
   * recipe's failover time.
   */
  notice: 60_000,
  /** A trouble that may heal by itself counts as harmless if the lab is healthy after this time. */
  harmless: 15_000,
} as const;

/**
 * Sets up a challenge in a new lab: waits until the lab is healthy, writes data, and stages the first task that does
 * harm. A task is a list of one or two troubles, and the later tasks are fallbacks. The report is the symptom that the
 * learner is told.
 * A warning can take half a minute to appear, so it is only awaited here if the report or the next trouble depends on
 * it. Otherwise the result has the deadline `noticeBy`, and the warning is awaited later.
 * @throws LabError 'step/timeout' | 'command/*' | 'cancelled'
 */
export async function stageChallenge(
  tested: RecipeUnderTest,
  lab: TestedLab,
  tasks: readonly ChallengeTask[],
): Promise<ChallengeSetUp> {
  const describeProblem = () => explainUnhealthy({ ...lab.view, warnings: [] });
  const isHealthy = await lab.waitUntil(timeoutsMs.notice * lab.timeoutFactor, () => describeProblem() === null);
  if (!isHealthy) throw new LabError('step/timeout', `The new lab does not work: ${describeProblem()}.`);
  const before = measureRedundancy(lab.view);
  const client = new CanaryClient(tested, lab);
  const [user, rows] = await Promise.all([SimulatedUser.create(lab), writeData(client)]);
  for (const task of tasks) {
    // Maps the roles by which troubles name their nodes, such as `leader`, to the nodes that have them now.
    const roles = new RoleAssignment(lab.view, client.roles);
    const stagedTroubles: StagedTrouble[] = [];
    for (const trouble of task) {
      const isLastTrouble = trouble === task.at(-1);
      const waitsForWarning = !isLastTrouble || !hasFixedReport(trouble);
      const staged = await stageOne(client, user, roles, trouble, waitsForWarning);
      if (staged === null) break;
      stagedTroubles.unshift(staged); // The trouble that is staged last is repaired first.
    }
    const lastTrouble = task.at(-1);
    const areAllStaged = stagedTroubles.length === task.length;
    if (lastTrouble !== undefined && areAllStaged) {
      const secondTroubleNote = task.length > 1 ? ' Something else is wrong, too.' : '';
      return {
        report: `${buildSymptomReport(lab.view, lastTrouble, roles, before)}${secondTroubleNote}`,
        series: client.drill,
        rows,
        before,
        troubles: stagedTroubles,
        ...(hasFixedReport(lastTrouble) && { noticeBy: Date.now() + getNoticeTimeoutMs(client) }),
      };
    }
    // This task has failed. A fallback can only be tried if the lab is still healthy.
    if (explainUnhealthy(lab.view) !== null) break;
  }
  throw createNoEffectError();
}

/** Creates the error for a trouble whose warning does not appear. */
export const createNoEffectError = (): LabError =>
  new LabError('step/timeout', 'The trouble has not had the effect that its recipe describes.', {
    fix: 'Try another seed. The test of the recipe says what is wrong with a trouble.',
  });

/** Writes one row from each node, and waits until all replicas have them. @returns their numbers */
async function writeData(client: CanaryClient): Promise<readonly number[]> {
  const createFailure = () =>
    new LabError('command/failed', 'The data of the challenge could not be written.', {
      detail: client.lastFailure.join('\n'),
    });
  if ((await client.runUntilSuccess('prepare')) === null) throw createFailure();
  const rows: number[] = [];
  const writeOn = async (node: string) => {
    const n = await client.write([node]);
    if (n === null) throw createFailure();
    rows.push(n);
  };
  await waitForAll(client.lab.members.map(writeOn));
  if ((await client.findNodesMissingWrite(rows.at(-1) ?? 0)).length > 0) throw createFailure();
  return rows;
}

/**
 * Whether the trouble defines its own report and cannot heal, so that the report is true without inspecting the lab.
 */
const hasFixedReport = ({ challenge, mayHeal }: Trouble): boolean => challenge?.report != null && mayHeal !== true;

const getNoticeTimeoutMs = ({ lab, failoverMs }: CanaryClient): number =>
  failoverMs + timeoutsMs.notice * lab.timeoutFactor;

/** Stages one trouble, and returns its hints. Null if it has no effect in this lab, or no repair is known. */
async function stageOne(
  client: CanaryClient,
  user: SimulatedUser,
  roles: RoleAssignment,
  trouble: Trouble,
  waitsForWarning: boolean,
): Promise<StagedTrouble | null> {
  const { lab } = client;
  const { says, mayHeal, stage: faultSteps } = trouble;
  if (says === null) return null; // The trouble expects no warning, so it is harmless.
  const isStaged = await new FaultStepRunner(user, roles, () => undefined).run(faultSteps);
  if (!isStaged) return null;
  const initialHints = buildInitialHints(lab.view, trouble, roles, user.recipe.actions);
  if (!waitsForWarning) return initialHints;
  const startedAt = Date.now();
  const tryDiagnose = () => addHintsFromWarning(lab.view, trouble, initialHints, user.recipe.actions);
  const hasHealed = () =>
    mayHeal === true && lab.verdict.healthy && Date.now() - startedAt > timeoutsMs.harmless * lab.timeoutFactor;
  await lab.waitUntil(getNoticeTimeoutMs(client), () => tryDiagnose() !== null || hasHealed());
  return tryDiagnose();
}
