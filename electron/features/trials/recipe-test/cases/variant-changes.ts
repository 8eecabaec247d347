import type { HealthyVariant } from '../../../../core/recipes/troubles/trouble.ts';
import { drillTimeoutSeconds } from '../../../../../shared/model/drill.ts';
import { containsPattern } from '../../../../../shared/text/matches.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { waitForAllResults } from '../../../../lib/wait-for-all.ts';
import { catchFailureMessage } from '../../condition-waiter.ts';
import { formatScriptOutput, type CanaryClient } from '../../scripted/canary-client.ts';
import type { RoleAssignment } from '../../scripted/role-assignment.ts';
import type { SimulatedUser } from '../../scripted/simulated-user.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import { buildCheck, type CaseContext } from '../case.ts';
import type { CaseCheck } from '../report.ts';
import { checkLabAfterChange } from '../writing/check-change.ts';

const checkTimeoutMs = 30_000;

/** A lab in which a healthy variant is staged. */
export interface StagedVariant {
  readonly variant: HealthyVariant;
  /** The roles that the nodes had before the staging. */
  readonly roleAssignment: RoleAssignment;
  readonly user: SimulatedUser;
  readonly client: CanaryClient;
}

/** Runs a variant's `check` on every member, and returns the members on which it fails, with its output. */
async function findFailingMembers(lab: TestedLab, check: string, { scriptVariables }: RoleAssignment) {
  const script = { text: check, user: null, variableScope: 'step', extraVariables: scriptVariables } as const;
  const runs = await waitForAllResults(
    lab.clientNodes.map(async (node) => ({ node, result: await lab.runScript(node, script, checkTimeoutMs) })),
  );
  return runs.filter(({ result }) => result.exitCode !== 0);
}

/** Checks that a variant's `check` fails before the staging, since it could otherwise not notice a lost setting. */
export async function judgeUnstagedLab(lab: TestedLab, check: string, roles: RoleAssignment): Promise<CaseCheck> {
  const failingMembers = await findFailingMembers(lab, check, roles);
  return buildCheck('check, before the staging', 'it fails', failingMembers.length > 0 ? null : 'it succeeds');
}

/** Checks that the variant is in place on every member. @param moment e.g. `after the drill` */
export async function judgeVariantInPlace(
  { variant: { check = null }, roleAssignment, user: { lab } }: StagedVariant,
  moment: string,
): Promise<CaseCheck> {
  const [what, claimed] = [`check, ${moment}`, 'the variant is in place'];
  if (check === null) return { what, claimed, happened: 'the variant has no check', result: 'skipped' };
  let failures: Awaited<ReturnType<typeof findFailingMembers>> = [];
  await lab.waitUntil(checkTimeoutMs * lab.timeoutFactor, async () => {
    failures = await findFailingMembers(lab, check, roleAssignment);
    return failures.length === 0;
  });
  return buildCheck(
    what,
    claimed,
    failures.length === 0 ? null : `not on ${formatList(failures.map(({ node }) => node))}`,
    failures.flatMap(({ node, result }) => formatScriptOutput('check', node, result)),
  );
}

/** Adds a member if the lab can grow, and checks the lab and its variant afterwards. */
export async function tryMemberAddition(context: CaseContext, staged: StagedVariant): Promise<void> {
  const { variant, user, client } = staged;
  const { refusesMembers = null } = variant;
  if (!user.recipe.canResize || user.lab.clientNodes.length >= context.recipe.nodes.max) return;
  context.reportProgress('adding a node');
  const addition = user.applyRemedy({ do: 'add-member' });
  if (refusesMembers === null) {
    await addition;
    await checkLabAfterChange(context, client, 'add a node');
  } else {
    const refusal = await catchFailureMessage(addition);
    const failure = containsPattern(refusal ?? '', refusesMembers) ? null : (refusal ?? 'it was done');
    context.reportCheck(buildCheck('add a node', `it is refused with "${refusesMembers}"`, failure));
  }
  context.reportCheck(await judgeVariantInPlace(staged, 'after member add'));
}

/** Runs a drill that kills a node and brings it back, and checks the lab and its variant afterwards. */
export async function tryDrill(context: CaseContext, staged: StagedVariant): Promise<void> {
  const { user, client } = staged;
  const { lab } = user;
  const target = chooseTarget(staged);
  if (target === undefined) return;
  context.reportProgress(`a drill that kills ${target}`);
  const drill = { lab: lab.name, fault: 'kill', target, restore: true, limit: drillTimeoutSeconds.usual } as const;
  // The case `data/hold` reports such a recipe. Nobody else writes to this lab.
  const needsForce = user.recipe.actions.some(({ cannotHoldWrites }) => cannotHoldWrites === true);
  await context.labFixture.runTrial(lab, (backend) =>
    backend.call('lab.drill', { ...drill, ...(needsForce && { force: true }) }),
  );
  await checkLabAfterChange(context, client, `a drill that kills ${target}`);
  context.reportCheck(await judgeVariantInPlace(staged, 'after the drill'));
}

/** Chooses the node that has led the deployed lab, if another can take over. Otherwise any that the lab can lose. */
function chooseTarget({ roleAssignment, user, client }: StagedVariant): string | undefined {
  const { expendable } = user.lab.headline;
  const [leader = ''] = roleAssignment.requireNodes('leader');
  const hasStandby = client.roles.database.replicas.some(({ kind }) => kind === 'standby');
  const canPromote = hasStandby && user.recipe.actions.some(({ promotes }) => promotes !== undefined);
  return canPromote || expendable.includes(leader)
    ? leader
    : user.lab.clientNodes.find((one) => expendable.includes(one));
}
