import { hasVotes } from '../../shared/model/database.ts';
import type { NodeAction } from '../../shared/model/node-action.ts';
import { commandOf } from '../../shared/verdict/remedy.ts';
import { isWayBack, type WayBack } from '../../shared/verdict/second-primary.ts';
import type { FoundNode } from '../engines/found.ts';
import { subnetsOf } from '../engines/subnets.ts';
import { isCut, labelledRequest } from '../labs/lab-view.ts';
import { knownRecipeOf } from '../recipes/catalogue.ts';
import type { Change } from '../recipes/guard/changes.ts';
import { guard } from '../recipes/guard/guard.ts';
import { plainOperator } from '../steps/plain-operator.ts';
import type { RunsDeps } from './deps.ts';
import { imageTags, networkRoles } from './read-lab.ts';

/** Milliseconds for the nodes to respond. One that hangs must not keep a repair waiting for long. */
const lookTimeout = 10_000;

/**
 * The guard in front of starting, restarting, resuming or reconnecting nodes. It only looks at a lab whose recipe knows a way in which that loses
 * writes, because looking takes longer than a start.
 * @param names without them, all nodes of the lab
 * @throws LabError 'input/invalid' if an emptier copy would become the source of the others
 */
export async function guardReturn(
  deps: Pick<RunsDeps, 'engine' | 'labs' | 'images' | 'recipes'>,
  lab: string,
  action: NodeAction,
  names?: readonly string[],
): Promise<void> {
  if (!isWayBack(action)) return;
  const found = await deps.labs.find(lab);
  const request = labelledRequest(lab, found);
  const recipe = knownRecipeOf(deps.recipes, request, found);
  if (recipe?.copies === undefined || recipe.info.databases.every(hasVotes)) return;
  const subnets = subnetsOf(found, networkRoles(recipe, request));
  if (subnets === null) return;
  const copies = recipe.copies({ request, subnets, found, view: null, ...(await imageTags(deps.images, recipe)) });
  const returning = found.nodes
    .filter((one) => (names?.includes(one.node) ?? true) && comesBack(one, action, names === undefined))
    .map(({ node, state }) => ({ node, keepsMemory: action === 'reconnect' || state === 'paused' }));
  const canLose = ({ keepsMemory }: (typeof returning)[number]) =>
    copies.takesOver !== undefined ||
    (!keepsMemory && (copies.startsEmpty !== undefined || (action === 'restart' && copies.unsaved !== undefined)));
  if (!returning.some(canLose)) return;
  const { databases } = await deps.labs.inspect(lab, { timeout: lookTimeout });
  const command = names?.length === 1 ? commandOf(lab, { do: action, nodes: names }) : `quorate ${action} ${lab}`;
  await guard(plainOperator(deps.engine, found), {
    changes: databases.flatMap((database) => returning.map((one): Change => ({ does: 'start', database, ...one }))),
    copies,
    consent: { force: false, howToForce: `\`${command} --force\` in a shell` },
  });
}

/** @param isWholeLab starting a lab also resumes its paused nodes */
function comesBack(node: FoundNode, way: WayBack, isWholeLab: boolean): boolean {
  const { state } = node;
  if (way === 'reconnect') return state === 'running' && isCut(node);
  if (state === 'paused') return way === 'resume' || (way === 'start' && isWholeLab);
  return state === 'stopped' ? way !== 'resume' : state === 'running' && way === 'restart';
}
