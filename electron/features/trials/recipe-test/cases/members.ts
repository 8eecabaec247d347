import { getMainDatabase, type RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import type { FolderCase, FolderCaseContext } from '../case.ts';
import { getLabSizeAndSettings, type LabShape } from '../../scripted/lab-shape.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { prepareLabWithWrite } from '../writing/faults.ts';
import { checkLabAfterChange } from '../writing/check-change.ts';
import { testKillRounds } from '../writing/kill-rounds.ts';
import { writeDuringChange } from '../../scripted/concurrent-writes.ts';

/** Returns the size and settings of the default lab, with one node fewer if the default is already the maximum. */
const getGrowableLabSize = (recipe: RecipeFile): LabShape =>
  getLabSizeAndSettings(recipe, Math.min(recipe.nodes.default, recipe.nodes.max - 1));

/**
 * Returns the recipe-test cases that add and remove members. Each removal begins with one node more than the lab was
 * deployed with. The cases share a lab, so that anything they leave behind accumulates.
 */
export function memberCases(recipe: RecipeFile): readonly FolderCase[] {
  const canAddMembers = recipe.join.length > 0 && recipe.nodes.max !== recipe.nodes.min;
  if (!canAddMembers) return [];
  const { words: roleNames } = getMainDatabase(recipe);
  const role = chooseRoleToRemove(recipe);
  // In a lab of one node plus the added one, the survivor would have no majority to remove the dead node.
  const removeDeadCases =
    getGrowableLabSize(recipe).nodes === 1
      ? []
      : [{ id: 'members/remove-dead', title: 'Remove a dead node', run: removeDead }];
  const leaveTwiceCase = { id: 'members/leave-twice', title: 'Remove a node that has left already', run: leaveTwice };
  return [
    { id: 'members/add', title: 'Add a node', run: async (context) => void (await ensureAddedNode(context)) },
    {
      id: `members/remove-${role}`,
      title: `Remove ${role === 'leader' ? 'the' : 'one'} ${roleNames[role]}`,
      run: removeRunning,
    },
    ...removeDeadCases,
    ...(recipe.leave.length === 0 ? [] : [leaveTwiceCase]),
    { id: 'members/verdict', title: 'Healthy, after nodes were added and removed', run: tryKillsAfterChanges },
  ];
}

/**
 * Returns the role whose node is removed first. That is the leader if the database can switch over by itself, and
 * otherwise a follower, since Quorate would refuse to remove the primary.
 */
function chooseRoleToRemove(recipe: RecipeFile): 'leader' | 'follower' {
  const { kind, leaderless, promotedBy } = getMainDatabase(recipe);
  const hasFailoverManager = promotedBy !== null;
  const hasLeaveSteps = recipe.leave.length > 0;
  // A consensus database elects a new leader, unless it has no leaders at all.
  const canSwitchOver = kind === 'majority' ? !leaderless : hasFailoverManager && hasLeaveSteps;
  return canSwitchOver ? 'leader' : 'follower';
}

/** Returns a client for a lab that has one added node, adding it unless the previous case did. */
async function ensureAddedNode(context: FolderCaseContext): Promise<CanaryClient> {
  const labSize = getGrowableLabSize(context.recipe);
  const client = await prepareLabWithWrite(context, labSize);
  const { lab } = client;
  if (lab.view.nodes.length > labSize.nodes) return client;
  context.reportProgress('adding a node');
  const { node } = await lab.performRun((backend) => backend.call('member.add', { lab: lab.name }));
  await checkLabAfterChange(context, client, `add ${node}`);
  return client;
}

/** Removes a node while the others write, and checks the lab afterwards. */
async function removeAndCheck(
  context: FolderCaseContext,
  client: CanaryClient,
  node: string,
  checkTitle: string,
  { force = false } = {},
): Promise<void> {
  const { lab } = client;
  context.reportProgress(checkTitle);
  const concurrentWrites = await writeDuringChange(client, node, async () => {
    await lab.performRun((backend) => backend.call('member.remove', { lab: lab.name, node, force }));
  });
  await checkLabAfterChange(context, client, checkTitle, concurrentWrites);
}

async function removeRunning(context: FolderCaseContext): Promise<void> {
  const client = await ensureAddedNode(context);
  const node = client.roles.pickNode(chooseRoleToRemove(context.recipe));
  await removeAndCheck(context, client, node, `remove ${client.roles.formatNode(node)}`);
}

/** Kills a follower, and removes it by force. */
async function removeDead(context: FolderCaseContext): Promise<void> {
  const client = await ensureAddedNode(context);
  const { lab } = client;
  const node = client.roles.pickNode('follower');
  await lab.actOnNodes('kill', [node]);
  // The node stays dead: no later repair should start it.
  lab.forgetFaults();
  await lab.waitUntil(client.timeoutMs, () => lab.isHeadlineStable);
  await removeAndCheck(context, client, node, `kill ${node}, and remove it`, { force: true });
}

/**
 * Checks that the recipe's `leave` steps are idempotent, because `quorate finish` runs them again after an interrupted
 * run.
 */
async function leaveTwice(context: FolderCaseContext): Promise<void> {
  const client = await ensureAddedNode(context);
  const { lab } = client;
  const node = client.roles.pickNode('follower');
  for (const ordinal of ['first', 'second']) {
    context.reportProgress(`leave for ${node}, the ${ordinal} time`);
    await lab.runLeaveSteps(node);
    await lab.waitUntil(client.timeoutMs, () => lab.isHeadlineStable);
  }
  await removeAndCheck(context, client, node, `run leave twice for ${node}, and remove it`, { force: true });
}

/**
 * Kills nodes after the membership changes. A removed member that the cluster has not forgotten still counts towards
 * the majority, which only a failover reveals.
 */
async function tryKillsAfterChanges(context: FolderCaseContext): Promise<void> {
  const labSize = getGrowableLabSize(context.recipe);
  const { view } = await context.labFixture.getHealthyLab(labSize);
  const hasOnlyOriginalNodes = view.nodes.every(({ name }, index) => name === `node-${index + 1}`);
  // The kills need a lab of its original size from which a node has been removed. `removeRunning` produces one.
  const hasExtraNode = view.nodes.length > labSize.nodes;
  if (hasOnlyOriginalNodes || hasExtraNode) await removeRunning(context);
  await testKillRounds(context, { labShape: labSize, faultName: 'members' });
}
