import type { Trouble } from '../../../../core/recipes/troubles/trouble.ts';
import { buildCheck, type RecipeTestCase, type CaseContext } from '../case.ts';
import { getLabSizeAndSettings } from '../../scripted/lab-shape.ts';
import { getWorstCheckResult } from '../report.ts';
import { RoleAssignment } from '../../scripted/role-assignment.ts';
import { followAdvice } from '../troubles/follow-advice.ts';
import { judgeInitialPoll } from '../troubles/judge-initial-poll.ts';
import { judgeTroubleState, formatShownState, type TroubleInLab } from '../troubles/judge-state.ts';
import { FaultStepRunner } from '../../scripted/fault-step-runner.ts';
import { SimulatedUser } from '../../scripted/simulated-user.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { testNodeLoss, prepareLabWithWrite } from '../writing/faults.ts';
import { runSequel } from '../troubles/sequel.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import { runScriptedTrial } from '../../scripted/run-scripted.ts';
import { describeClientFailure } from '../../scripted/client-works.ts';

/**
 * Returns a recipe-test case for each trouble. A case stages the trouble, judges what the lab shows by the six laws
 * (docs/contributing/diagnosis.md), follows the suggested repair, and checks that no write is lost.
 */
export const troubleCases = (troubles: readonly Trouble[]): readonly RecipeTestCase[] =>
  troubles.map((trouble) => ({
    id: `troubles/${trouble.name}`,
    title: trouble.title,
    settings: trouble.settings,
    run: (context) => tryTrouble(context, trouble),
  }));

/**
 * Stages a trouble, repairs it, and checks the writes. Then, if the headline allowed the loss of a node, tests that
 * too.
 */
async function tryTrouble(baseContext: CaseContext, trouble: Trouble): Promise<void> {
  const { labFixture, recipe } = baseContext;
  let hasFailed = false;
  const report: CaseContext['reportCheck'] = (check) => {
    hasFailed ||= check.result === 'failed';
    baseContext.reportCheck(check);
  };
  const context = { ...baseContext, reportCheck: report };
  const labShape = getLabSizeAndSettings(recipe, trouble.nodes, trouble.settings);
  const client = await prepareLabWithWrite(context, labShape);
  // `undo` and `check` get the result of `schedule`, which the trial also returns. `check` only runs after a repair.
  const repairedTrouble = await runScriptedTrial(client, {
    schedule: () => stageForRepair(context, client, trouble),
    undo: (staged) => repairTrouble(context, client, staged),
    check: (staged) => checkNoWriteIsLost(context, client, staged),
  });
  // The recipe test itself destroys or keeps the lab of a failed case.
  if (hasFailed) return;
  const isLabReusable = repairedTrouble !== null && trouble.leavesNoTrace === true;
  if (!isLabReusable) await labFixture.destroyLab();
  if (repairedTrouble?.canLoseNode !== true || context.skipsSlowKills) return;
  // The headline said that the troubled lab can lose a node. Killing that node earlier would have changed the state
  // that the repair advice was about, so stage the trouble a second time for the kill.
  const secondClient = await prepareLabWithWrite(context, labShape);
  const unrecordedContext = { ...context, onJudgedMoment: () => undefined };
  const restaged = await stageTrouble(unrecordedContext, secondClient, trouble, { isSecondStaging: true });
  if (restaged !== null) await tryAllowedLoss(context, secondClient);
  if (!hasFailed) await labFixture.destroyLab();
}

/** A staged trouble that awaits its repair, or null if there is nothing to repair. */
type TroubleToRepair = Awaited<ReturnType<typeof stageForRepair>>;

/**
 * Runs the trouble's steps for a manual repair (`mend`), if it has any, and then the remedies that the warnings advise.
 * @returns whether the lab was repaired
 */
async function repairTrouble(context: CaseContext, client: CanaryClient, staged: TroubleToRepair): Promise<boolean> {
  if (staged === null) return false;
  const { mend } = staged.trouble;
  const isRepairedByHand = mend !== undefined;
  if (isRepairedByHand) await staged.faultStepRunner.run(mend);
  const check = await followAdvice(context, staged.user, client, isRepairedByHand);
  context.reportCheck(check);
  client.lab.forgetFaults();
  return check.result !== 'failed';
}

/**
 * Checks that the writes from before the trouble have survived the repair. So must those that were acknowledged during
 * the trouble, unless the repair used force, which consents to losing them.
 */
async function checkNoWriteIsLost(context: CaseContext, client: CanaryClient, staged: TroubleToRepair): Promise<void> {
  const writesDuringTrouble = staged === null || staged.user.hasForced ? [] : staged.acknowledged;
  const lossFailure = await client.describeLostWrites([...client.expectedWrites, ...writesDuringTrouble]);
  context.reportCheck(
    buildCheck('law 1: list', 'all acknowledged writes are there', lossFailure, client.lastFailureOutput),
  );
}

/**
 * Stages a trouble, and returns it for the repair. Returns null if there is nothing to repair:
 * - It cannot be staged, or a check has failed.
 * - It has a `sequel`: kills and writes that test the headline instead of a repair. They run here.
 * - It does no harm. That is tested here.
 */
async function stageForRepair(context: CaseContext, client: CanaryClient, trouble: Trouble) {
  const staged = await stageTrouble(context, client, trouble);
  if (staged === null) return null;
  const { view, headline } = client.lab;
  if (trouble.sequel !== undefined) {
    // Expect the last acknowledged write from here on, since it has reached every replica that counts.
    const lastAcknowledgedWrite = staged.acknowledged.at(-1);
    if (canWrite(view, /* lost nodes */ []).canWrite && lastAcknowledgedWrite !== undefined)
      client.expectedWrites.add(lastAcknowledgedWrite);
    await runSequel(context, staged, staged.faultStepRunner);
    return null;
  }
  const isGreen = headline.healthy && headline.mark === 'ok';
  if (!isGreen) return { ...staged, canLoseNode: findExpendableNode(client) !== undefined };
  // The headline is green, so the trouble should be harmless: check that clients really work.
  context.reportCheck(
    buildCheck(
      'law 2: work on each node',
      'it gets done',
      await describeClientFailure(client),
      client.lastFailureOutput,
    ),
  );
  await tryAllowedLoss(context, client);
  return null;
}

/**
 * Stages a trouble in a healthy lab, and judges the headline and the warnings.
 * @param isSecondStaging if true, only failures are reported
 * @returns the trouble, with the numbers of the writes that were `acknowledged` during it and the simulated `user` who
 *   is to repair it. Null if the trouble cannot be staged, or a check has failed
 */
async function stageTrouble(
  context: CaseContext,
  client: CanaryClient,
  trouble: Trouble,
  { isSecondStaging = false } = {},
) {
  const { reportCheck, reportProgress } = context;
  const { leader, followers } = client.roles;
  const roleAssignment = new RoleAssignment(client.lab.view, { leader, followers });
  context.onJudgedMoment({ kind: 'healthy', view: client.lab.view, leader, followers });
  // The user may use force if the trouble declares that its repair loses writes.
  const user = await SimulatedUser.create(client.lab, /* mayForce */ trouble.loses);
  const faultStepRunner = new FaultStepRunner(user, roleAssignment, reportProgress);
  const isStaged = await faultStepRunner.run(trouble.stage);
  if (!isStaged) {
    reportCheck({ what: 'stage it', claimed: 'it can be staged', happened: 'not in this lab', result: 'skipped' });
    return null;
  }
  client.slowdownFactor = trouble.slowdown ?? 1;
  client.troubleFailover = trouble.failover ?? null;
  client.beforeEachWrite = trouble.beforeEachWrite ?? null;
  const troubleInLab: TroubleInLab = { trouble, roleAssignment, client };
  const { checks, acknowledged } = await judgeTroubleState(context, troubleInLab);
  for (const check of checks) if (!isSecondStaging || check.result === 'failed') reportCheck(check);
  if (getWorstCheckResult(checks) === 'failed') return null;
  if (!isSecondStaging) reportCheck(await judgeInitialPoll(context, troubleInLab));
  return { ...troubleInLab, user, faultStepRunner, acknowledged };
}

/** Returns a working node that the headline says the lab can lose. Prefers the leader, as the hardest test. */
function findExpendableNode({ lab, roles }: CanaryClient): string | undefined {
  const workingNodes = [roles.leader ?? [], roles.followers].flat();
  return lab.clientNodes.length < 2 ? undefined : workingNodes.find((node) => lab.headline.expendable.includes(node));
}

/** Kills a node that the headline says the lab can lose, if there is one, and checks that writes continue. */
export async function tryAllowedLoss(context: CaseContext, client: CanaryClient): Promise<void> {
  const victim = findExpendableNode(client);
  if (victim === undefined) return;
  // The first line is the headline, which the check's own details already have.
  const warningsBeforeKill = formatShownState(client).slice(1);
  const report: CaseContext['reportCheck'] = (check) =>
    context.reportCheck({
      ...check,
      what: `law 2: ${check.what}`,
      details: [...(check.details ?? []), ...warningsBeforeKill],
    });
  await testNodeLoss({ ...context, reportCheck: report }, client, 'kill', [victim]);
}
