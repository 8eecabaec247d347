import { mainDatabase, type RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import type { FolderCase, FolderTrying } from '../case.ts';
import { shapeOf, type Shape } from '../../scripted/shape.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { writtenLab } from '../writing/faults.ts';
import { checkChange } from '../writing/check-change.ts';
import { tryRounds } from '../writing/rounds.ts';
import { writeDuring } from '../../scripted/writes.ts';

/** The default lab, or a smaller one if that cannot grow. */
const shapeFor = (recipe: RecipeFile): Shape => shapeOf(recipe, Math.min(recipe.nodes.default, recipe.nodes.max - 1));

/**
 * Each removal begins with one node more than the lab was deployed with. They share a lab, so that what they leave
 * behind adds up.
 */
export function memberCases(recipe: RecipeFile): readonly FolderCase[] {
  if (recipe.join.length === 0 || recipe.nodes.max === recipe.nodes.min) return [];
  const { words } = mainDatabase(recipe);
  const role = firstRemoved(recipe);
  // A single node cannot outvote the dead one.
  const dead =
    shapeFor(recipe).nodes === 1 ? [] : [{ id: 'members/remove-dead', title: 'Remove a dead node', run: removeDead }];
  const twice = { id: 'members/leave-twice', title: 'Remove a node that has left already', run: leaveTwice };
  return [
    { id: 'members/add', title: 'Add a node', run: async (trying) => void (await grown(trying)) },
    {
      id: `members/remove-${role}`,
      title: `Remove ${role === 'leader' ? 'the' : 'one'} ${words[role]}`,
      run: removeRunning,
    },
    ...dead,
    ...(recipe.leave.length === 0 ? [] : [twice]),
    { id: 'members/verdict', title: 'Healthy, after nodes were added and removed', run: tryAfterwards },
  ];
}

/** The leader, if there is one. Quorate refuses to remove a primary that cannot hand over by itself. */
function firstRemoved(recipe: RecipeFile): 'leader' | 'follower' {
  const { kind, leaderless, promotedBy } = mainDatabase(recipe);
  const handsOver = kind === 'majority' ? !leaderless : promotedBy !== null && recipe.leave.length > 0;
  return handsOver ? 'leader' : 'follower';
}

/** A lab to which a node was added, now or by the case before. */
async function grown(trying: FolderTrying): Promise<CanaryClient> {
  const shape = shapeFor(trying.recipe);
  const client = await writtenLab(trying, shape);
  const { lab } = client;
  if (lab.view.nodes.length > shape.nodes) return client;
  trying.note('adding a node');
  const { node } = await lab.perform((backend) => backend.call('member.add', { lab: lab.name }));
  await checkChange(trying, client, `add ${node}`);
  return client;
}

async function remove(
  trying: FolderTrying,
  client: CanaryClient,
  node: string,
  what: string,
  force = false,
): Promise<void> {
  const { lab } = client;
  trying.note(what);
  const meanwhile = await writeDuring(client, node, async () => {
    await lab.perform((backend) => backend.call('member.remove', { lab: lab.name, node, force }));
  });
  await checkChange(trying, client, what, meanwhile);
}

async function removeRunning(trying: FolderTrying): Promise<void> {
  const client = await grown(trying);
  const node = client.roles.pick(firstRemoved(trying.recipe));
  await remove(trying, client, node, `remove ${client.roles.named(node)}`);
}

async function removeDead(trying: FolderTrying): Promise<void> {
  const client = await grown(trying);
  const { lab } = client;
  const node = client.roles.pick('follower');
  await lab.act('kill', [node]);
  lab.forgetFaults();
  await lab.until(client.timeout, () => lab.isSteady);
  await remove(trying, client, node, `kill ${node}, and remove it`, true);
}

/** `finish` runs `leave` again after a run was interrupted. */
async function leaveTwice(trying: FolderTrying): Promise<void> {
  const client = await grown(trying);
  const { lab } = client;
  const node = client.roles.pick('follower');
  for (const time of ['first', 'second']) {
    trying.note(`leave for ${node}, the ${time} time`);
    await lab.leave(node);
    await lab.until(client.timeout, () => lab.isSteady);
  }
  await remove(trying, client, node, `run leave twice for ${node}, and remove it`, true);
}

/** Members that were never forgotten still count for a majority, which only a failover shows. */
async function tryAfterwards(trying: FolderTrying): Promise<void> {
  const shape = shapeFor(trying.recipe);
  const { view } = await trying.bench.healthy(shape);
  const isAsDeployed = view.nodes.every(({ name }, at) => name === `node-${at + 1}`);
  if (isAsDeployed || view.nodes.length > shape.nodes) await removeRunning(trying);
  await tryRounds(trying, { shape, fault: 'members' });
}
