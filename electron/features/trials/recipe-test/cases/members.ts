import { getMainDatabase, type RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import type { FolderCase, FolderCaseContext } from '../case.ts';
import { getLabShape, type LabShape } from '../../scripted/lab-shape.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { prepareLabWithWrite } from '../writing/faults.ts';
import { checkLabAfterChange } from '../writing/check-change.ts';
import { tryKillRounds } from '../writing/kill-rounds.ts';
import { writeDuringChange } from '../../scripted/concurrent-writes.ts';

/** Returns the shape of the default lab, or of a smaller one if the default cannot grow. */
const getGrowableShape = (recipe: RecipeFile): LabShape =>
  getLabShape(recipe, Math.min(recipe.nodes.default, recipe.nodes.max - 1));

/**
 * Returns the recipe-test cases that add and remove members. Each removal begins with one node more than the lab was
 * deployed with. The cases share a lab, so that anything they leave behind accumulates.
 */
export function memberCases(recipe: RecipeFile): readonly FolderCase[] {
  if (recipe.join.length === 0 || recipe.nodes.max === recipe.nodes.min) return [];
  const { words } = getMainDatabase(recipe);
  const role = chooseRoleToRemove(recipe);
  // A single remaining node would have no majority to remove the dead one.
  const removeDeadCases =
    getGrowableShape(recipe).nodes === 1
      ? []
      : [{ id: 'members/remove-dead', title: 'Remove a dead node', run: removeDead }];
  const leaveTwiceCase = { id: 'members/leave-twice', title: 'Remove a node that has left already', run: leaveTwice };
  return [
    { id: 'members/add', title: 'Add a node', run: async (context) => void (await ensureAddedNode(context)) },
    {
      id: `members/remove-${role}`,
      title: `Remove ${role === 'leader' ? 'the' : 'one'} ${words[role]}`,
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
  // A database with a majority elects a new leader. One with a primary needs a failover manager and a `leave` script.
  const canSwitchOver = kind === 'majority' ? !leaderless : promotedBy !== null && recipe.leave.length > 0;
  return canSwitchOver ? 'leader' : 'follower';
}

/** Returns a client for a lab that has one added node, adding it unless the previous case did. */
async function ensureAddedNode(context: FolderCaseContext): Promise<CanaryClient> {
  const shape = getGrowableShape(context.recipe);
  const client = await prepareLabWithWrite(context, shape);
  const { lab } = client;
  if (lab.view.nodes.length > shape.nodes) return client;
  context.note('adding a node');
  const { node } = await lab.perform((backend) => backend.call('member.add', { lab: lab.name }));
  await checkLabAfterChange(context, client, `add ${node}`);
  return client;
}

/** Removes a node while the others write, and checks the lab afterwards. @param what the title of the check */
async function remove(
  context: FolderCaseContext,
  client: CanaryClient,
  node: string,
  what: string,
  { force = false } = {},
): Promise<void> {
  const { lab } = client;
  context.note(what);
  const concurrentWrites = await writeDuringChange(client, node, async () => {
    await lab.perform((backend) => backend.call('member.remove', { lab: lab.name, node, force }));
  });
  await checkLabAfterChange(context, client, what, concurrentWrites);
}

async function removeRunning(context: FolderCaseContext): Promise<void> {
  const client = await ensureAddedNode(context);
  const node = client.roles.pick(chooseRoleToRemove(context.recipe));
  await remove(context, client, node, `remove ${client.roles.formatNode(node)}`);
}

/** Kills a follower, and removes it by force. */
async function removeDead(context: FolderCaseContext): Promise<void> {
  const client = await ensureAddedNode(context);
  const { lab } = client;
  const node = client.roles.pick('follower');
  await lab.act('kill', [node]);
  // The node stays dead: no later repair should start it.
  lab.forgetFaults();
  await lab.waitUntil(client.timeoutMs, () => lab.isSteady);
  await remove(context, client, node, `kill ${node}, and remove it`, { force: true });
}

/** Checks that `leave` is idempotent, because `quorate finish` runs it again after an interrupted run. */
async function leaveTwice(context: FolderCaseContext): Promise<void> {
  const client = await ensureAddedNode(context);
  const { lab } = client;
  const node = client.roles.pick('follower');
  for (const ordinal of ['first', 'second']) {
    context.note(`leave for ${node}, the ${ordinal} time`);
    await lab.leave(node);
    await lab.waitUntil(client.timeoutMs, () => lab.isSteady);
  }
  await remove(context, client, node, `run leave twice for ${node}, and remove it`, { force: true });
}

/**
 * Kills nodes after the membership changes. A removed member that the cluster has not forgotten still counts towards
 * the majority, which only a failover reveals.
 */
async function tryKillsAfterChanges(context: FolderCaseContext): Promise<void> {
  const shape = getGrowableShape(context.recipe);
  const { view } = await context.labFixture.getHealthyLab(shape);
  const isAsDeployed = view.nodes.every(({ name }, index) => name === `node-${index + 1}`);
  // The kills need a lab that has its original size, and from which a node has been removed.
  if (isAsDeployed || view.nodes.length > shape.nodes) await removeRunning(context);
  await tryKillRounds(context, { shape, fault: 'members' });
}
