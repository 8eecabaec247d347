import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { Found } from '../../../engines/found.ts';
import type { Step } from '../../steps/step.ts';
import { countedNodes } from '../../labs/lost-containers.ts';
import type { Labs } from '../../labs/labs.ts';
import { requestOf } from '../../labs/request-of.ts';
import { subnetsOf } from '../../../engines/subnets.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import { guardReturn } from '../guard-nodes.ts';
import { imageTags, inspectTimeout, networkRoles } from '../read-lab.ts';
import { imagesOf, keptImage } from '../node-images.ts';
import type { RunsDeps } from '../deps.ts';
import type { SubnetChoice } from '../subnet-choice.ts';
import { needsRecreation, recreateNodes, reuseVolumes } from './recreate-nodes.ts';
import { refuseSecondActive } from './second-active.ts';
import { recipeOf } from '../../recipes/catalogue.ts';

/**
 * Plans how to complete a lab whose deploy, or another change, was interrupted. This is what happens after a `kill -9`
 * of the backend:
 *
 * 1. Nothing, until the user asks for it. The labels in the engine say what exists, so the next backend shows the lab
 *    as incomplete. `quorate finish` and the Finish button start a run.
 * 2. The run waits until the commands of the killed backend have ended (`running-commands.ts`).
 * 3. After a trial, the run puts the lab back (`trials/end-trial.ts`), and after a restore it restores again
 *    (`way-back.ts`). That is all then.
 * 4. It starts stopped nodes unless that would split or empty a database (`second-active.ts`, `guard-nodes.ts`), and
 *    recreates missing ones whose data still exists (`recreate-nodes.ts`).
 * 5. It waits for the nodes to respond, because only they know who is a member of the cluster.
 * 6. It plans the deploy again. The recipe leaves out what already exists, so the plan contains the rest.
 * 7. Finally it runs the actions that a lab file lists for after the deploy, starting with the first one that has not
 *    run (`follow-up-states.ts`).
 *
 * Steps 4 to 6 are here. They are also used if a user retries a failed deploy.
 * @param reused see {@link reuseVolumes}
 */
export async function finishSteps(
  deps: RunsDeps,
  subnetChoice: SubnetChoice,
  lab: string,
  reused: Set<string>,
): Promise<readonly Step[]> {
  const { engine, images, labs, recipes } = deps;
  await startStopped(deps, lab);
  await recreateMissing(deps, lab);
  // Changes no fault, but removes the sidecars that apply none, e.g. of a change that was interrupted.
  await engine.links.change(lab, (links) => links, { signal: new AbortController().signal });
  const [found, volumes] = await Promise.all([engine.list(lab), engine.volumes.list(lab)]);
  const request = requestOf(lab, found);
  const recipe = recipeOf(recipes, request, found);
  const view = isRunning(found) ? await whenNodesRespond(labs, lab, recipe) : null;
  const roles = networkRoles(recipe, request);
  const subnets = subnetsOf(found, roles) ?? (await subnetChoice.choose(lab, roles, []));
  const present = { request, subnets, found, view, ...(await imageTags(images, recipe, request)) };
  const kept = await keptImage(engine, recipe, present);
  const plan =
    kept === null
      ? recipe.deploy(present)
      : recipe.deploy({ ...present, image: kept }).filter(({ kind }) => kind !== 'image');
  const steps = reuseVolumes(plan, { found, volumes }, reused);
  // In the middle of an upgrade the lab cannot become healthy: upgraded nodes wait for the others.
  const { upgraded } = await imagesOf(deps, recipe, { request, found });
  const isMixed = upgraded.length > 0 && upgraded.length < found.nodes.length;
  return isMixed ? steps.filter(({ kind }) => kind === 'nodes') : steps;
}

async function startStopped(deps: RunsDeps, lab: string): Promise<void> {
  const { engine, labs, recipes } = deps;
  const found = await labs.find(lab);
  const stopped = found.nodes.filter(({ state }) => state === 'stopped');
  if (stopped.length === 0) return;
  const recipe = recipeOf(recipes, requestOf(lab, found), found);
  if (recipe.startsActive !== undefined) {
    const view = isRunning(found) ? await labs.inspect(lab, { timeout: inspectTimeout }) : null;
    await refuseSecondActive(engine, { lab, recipe, nodes: found.nodes, view });
  }
  await guardReturn(
    deps,
    lab,
    'start',
    stopped.map(({ node }) => node),
    { isImplied: true },
  );
  await Promise.all(stopped.map(({ id }) => engine.nodes.start(id)));
}

/** Recreates and starts missing nodes whose data still exists. */
export async function recreateMissing(deps: RunsDeps, lab: string): Promise<void> {
  const [found, volumes] = await Promise.all([deps.labs.find(lab), deps.engine.volumes.list(lab)]);
  if (volumes.length === 0) return;
  const request = requestOf(lab, found);
  const recipe = recipeOf(deps.recipes, request, found);
  const subnets = subnetsOf(found, networkRoles(recipe, request));
  if (recipe.upgrade === undefined || subnets === null) return;
  const images = await imagesOf(deps, recipe, { request, found });
  const remains = { recipe, request, subnets, found, volumes, images };
  if (!needsRecreation(remains)) return;
  const view = isRunning(found) ? await whenNodesRespond(deps.labs, lab, recipe) : null;
  const responds = view?.nodes.some(({ answers }) => answers.answers) === true;
  const members = responds ? countedNodes(view, subnets) : null;
  await recreateNodes(deps, { ...remains, members: found.nodes.length === 0 ? [] : members });
}

const isRunning = ({ nodes }: Found): boolean => nodes.some(({ state }) => state === 'running');

/**
 * Milliseconds for a node to respond if its daemons listen, or from the start of the node until they do. Needed on a
 * busy machine.
 */
const responseTimeout = 10_000;

/**
 * Returns a view of the lab when all its running nodes have responded, or the time for that is over. A node that has
 * been running for a while and does not listen belongs to no cluster yet, and is not waited for, unless nodes of this
 * recipe always listen. The recipe decides what it means if a node does not respond.
 * @throws LabError 'input/unknown' | 'engine/unreachable'
 */
export async function whenNodesRespond(
  labs: Pick<Labs, 'inspect' | 'waitFor'>,
  lab: string,
  recipe: Pick<Recipe, 'respondsUnformed'>,
): Promise<LabView> {
  const until = Date.now() + inspectTimeout;
  const unmet = (now: LabView) => {
    const names = silentNodes(now).map(({ name }) => name);
    return names.length === 0 ? null : `${names.join(', ')} not responding`;
  };
  for (;;) {
    const view = await labs.inspect(lab, { timeout: inspectTimeout });
    const longest = Math.max(0, ...silentNodes(view).map((node) => timeLeft(node, recipe)));
    const timeout = Math.min(longest, until - Date.now());
    if (timeout <= 0) return view;
    try {
      await labs.waitFor(lab, unmet, { timeout, signal: new AbortController().signal });
    } catch (error) {
      if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
      return labs.inspect(lab, { timeout: inspectTimeout });
    }
    // Look again: on a busy machine, a node that has just responded can be late with its next response.
  }
}

const silentNodes = ({ nodes }: LabView) =>
  nodes.filter(({ state, answers }) => state === 'running' && !answers.answers);

/** Milliseconds that a node still gets to respond. */
function timeLeft({ answers, since }: NodeView, { respondsUnformed }: Pick<Recipe, 'respondsUnformed'>): number {
  const listens = respondsUnformed === true || answers.asking === true || answers.observedAt !== null;
  if (listens) return responseTimeout;
  const now = Date.now();
  return (since ?? now) + responseTimeout - now;
}
