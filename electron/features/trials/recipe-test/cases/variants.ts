import type { LabView } from '../../../../../shared/model/lab.ts';
import { explainUnhealthy } from '../../../../../shared/verdict/health.ts';
import { formatRemedyCommand } from '../../../../../shared/verdict/remedy.ts';
import type { HealthyVariant, Trouble, TroubleClaim } from '../../../../core/recipes/troubles/trouble.ts';
import { getIdleHeadline } from '../../checks/prediction.ts';
import { CanaryClient } from '../../scripted/canary-client.ts';
import { describeClientFailure } from '../../scripted/client-works.ts';
import { FaultStepRunner } from '../../scripted/fault-step-runner.ts';
import { formatWarningLines } from '../../scripted/judge-warnings.ts';
import { getLabSizeAndSettings } from '../../scripted/lab-shape.ts';
import { RoleAssignment } from '../../scripted/role-assignment.ts';
import { listOfferedRepairs, SimulatedUser } from '../../scripted/simulated-user.ts';
import { buildCheck, type CaseContext, type RecipeTestCase } from '../case.ts';
import { getWorstCheckResult, type CaseCheck } from '../report.ts';
import { judgeTroubleState } from '../troubles/judge-state.ts';
import { prepareLabWithWrite } from '../writing/faults.ts';
import { tryAllowedLoss } from './troubles.ts';
import { judgeUnstagedLab, judgeVariantInPlace, tryDrill, tryMemberAddition } from './variant-changes.ts';

/** How long a lab has to stay healthy by default. Most warnings only appear once their state has lasted for a while. */
const defaultStableMs = 20_000;

/**
 * Returns a recipe-test case for each healthy variant. A case customises a lab, and checks that Quorate raises no false
 * alarm, that clients work, that `member add` and a drill keep the customisation, and that the lab survives the loss
 * that its headline allows.
 */
export const healthyVariantCases = (variants: readonly HealthyVariant[]): readonly RecipeTestCase[] =>
  variants.map((variant) => ({
    id: `variants/${variant.name}`,
    title: variant.title,
    run: (context) => tryVariant(context, variant),
  }));

async function tryVariant(baseContext: CaseContext, variant: HealthyVariant): Promise<void> {
  const { labFixture, recipe, reportProgress } = baseContext;
  const checks: CaseCheck[] = [];
  const reportCheck = (check: CaseCheck) => {
    checks.push(check);
    baseContext.reportCheck(check);
  };
  const hasFailed = () => getWorstCheckResult(checks) === 'failed';
  const context = { ...baseContext, reportCheck };
  const labShape = getLabSizeAndSettings(recipe, variant.nodes, variant.settings);
  const { lab, roles, scripts } = await prepareLabWithWrite(context, labShape);
  const roleAssignment = new RoleAssignment(lab.view, { leader: roles.leader, followers: roles.followers });
  const user = await SimulatedUser.create(lab);
  const claims = listClaims(variant, lab.view, user);
  if (variant.check != null) reportCheck(await judgeUnstagedLab(lab, variant.check, roleAssignment));
  if (await new FaultStepRunner(user, roleAssignment, reportProgress).run(variant.stage)) {
    const client = new CanaryClient({ ...recipe, canary: { ...scripts, ...variant.client } }, lab);
    const trouble: Trouble = { stableMs: defaultStableMs, ...variant, says: null, claims };
    (await judgeTroubleState(context, { trouble, roleAssignment, client })).checks.forEach(reportCheck);
    if (hasFailed()) return;
    reportCheck(await judgeFreshView(user));
    const clientFailure = await describeClientFailure(client);
    reportCheck(buildCheck('law 2: work on each node', 'it gets done', clientFailure, client.lastFailureOutput));
    const staged = { variant, roleAssignment, user, client };
    reportCheck(await judgeVariantInPlace(staged, 'after the staging'));
    if (!hasFailed()) await tryMemberAddition(context, staged);
    if (!hasFailed()) await tryDrill(context, staged);
    if (!hasFailed() && !context.skipsSlowKills) await tryAllowedLoss(context, client);
  } else reportCheck({ what: 'stage it', claimed: 'it can be staged', happened: 'not in this lab', result: 'skipped' });
  // The recipe test itself destroys or keeps the lab of a failed case.
  if (!hasFailed()) await labFixture.destroyLab();
}

/** Lists what has to stay true: no repair is offered, and without `expect`, the margin is the same. */
function listClaims(variant: HealthyVariant, deployedView: LabView, user: SimulatedUser): readonly TroubleClaim[] {
  const { margin, mark } = getIdleHeadline(deployedView);
  const unchangedHeadline: TroubleClaim = {
    text: 'the colour and the margin are those of the deployed lab',
    isSatisfied: (view) => getIdleHeadline(view).mark === mark && getIdleHeadline(view).margin === margin,
  };
  return [
    { text: 'no repair is offered', isSatisfied: (view) => listOfferedRepairs(view, user.recipe).length === 0 },
    ...((variant.expect ?? null) === null ? [unchangedHeadline] : []),
    ...(variant.claims ?? []),
  ];
}

/** Checks that a fresh `quorate inspect`, which never saw the lab as it was deployed, raises no alarm either. */
async function judgeFreshView({ lab, recipe }: SimulatedUser): Promise<CaseCheck> {
  const view = await lab.client.call('lab.inspect', { lab: lab.name, usage: false, afresh: true }, lab.signal);
  const [repair] = listOfferedRepairs(view, recipe);
  const failure =
    explainUnhealthy(view) ?? (repair === undefined ? null : `it offers \`${formatRemedyCommand(lab.name, repair)}\``);
  return buildCheck('take an initial poll', 'the lab is healthy', failure, formatWarningLines(view));
}
