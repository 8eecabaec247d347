import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { FoundResources } from '../../../engines/found-resources.ts';
import type { Step } from '../../steps/step.ts';
import { listCountedNodes } from '../../labs/lost-containers.ts';
import type { Labs } from '../../labs/labs.ts';
import { readLabRequest } from '../../labs/read-lab-request.ts';
import { deriveLabSubnets } from '../../../engines/subnets.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import { guardNodeReturn } from '../guard-nodes.ts';
import { resolveImageTags, planInspectTimeoutMs, listNetworkRoles } from '../read-lab.ts';
import { getLabImages, findImageInUse } from '../node-images.ts';
import type { RunsDeps } from '../deps.ts';
import type { SubnetChoice } from '../subnet-choice.ts';
import { needsRecreation, recreateNodes, reuseVolumes } from './recreate-nodes.ts';
import { refuseSecondActive } from './second-active.ts';
import { getLabRecipe } from '../../recipes/catalogue.ts';

/**
 * Plans how to complete a lab whose deploy, or another change, was interrupted. This is what happens after a `kill -9`
 * of the backend:
 *
 * 1. Nothing, until the user asks for it. The labels in the engine record what exists, so the next backend shows the
 *    lab as incomplete. `quorate finish` and the Finish button start a run.
 * 2. The run waits until the commands that the killed backend started have exited (`running-commands.ts`).
 * 3. After an interrupted trial the run restores the lab (`trials/trial-cleanup.ts`), and after an interrupted restore
 *    it repeats the restore (`snapshot-rollback.ts`). In both cases it ends there.
 * 4. It starts stopped nodes, unless that would cause a split brain or empty a database (`second-active.ts`,
 *    `guard-nodes.ts`), and recreates missing nodes whose data still exists (`recreate-nodes.ts`).
 * 5. It waits for the nodes to respond, because only they know the cluster's membership.
 * 6. It plans the deploy again. The recipe omits what already exists, so the plan contains only what remains to be
 *    done.
 * 7. Finally it runs the follow-up actions of the lab file, starting with the first one that has not run
 *    (`follow-up-states.ts`).
 *
 * This function performs steps 4 to 6. It is also used when a user retries a failed deploy.
 * @param reusedVolumes see {@link reuseVolumes}
 */
export async function planFinishSteps(
  deps: RunsDeps,
  subnetChoice: SubnetChoice,
  lab: string,
  reusedVolumes: Set<string>,
): Promise<readonly Step[]> {
  const { engine, images, labs, recipes } = deps;
  await startStopped(deps, lab);
  await recreateMissingNodes(deps, lab);
  // This edit changes no link fault. It is made for its side effect: the engine removes idle sidecars, such as those
  // left by an interrupted change.
  await engine.links.change(lab, (links) => links, { signal: new AbortController().signal });
  const [found, volumes] = await Promise.all([engine.list(lab), engine.volumes.list(lab)]);
  const request = readLabRequest(lab, found);
  const recipe = getLabRecipe(recipes, request, found);
  const view = hasRunningNode(found) ? await waitForNodesToRespond(labs, lab, recipe) : null;
  const roles = listNetworkRoles(recipe, request);
  // If the subnets cannot be derived from the lab's objects, choose new ones, with no further subnets to avoid.
  const subnets = deriveLabSubnets(found, roles) ?? (await subnetChoice.choose(lab, roles, []));
  const labState = { request, subnets, found, view, ...(await resolveImageTags(images, recipe, request)) };
  const imageInUse = await findImageInUse(engine, recipe, labState);
  const plan =
    imageInUse === null
      ? recipe.deploy(labState)
      : recipe.deploy({ ...labState, image: imageInUse }).filter(({ kind }) => kind !== 'image');
  const steps = reuseVolumes(plan, { found, volumes }, reusedVolumes);
  // In the middle of an upgrade the lab cannot become healthy, because upgraded nodes wait for the others. So only
  // create the nodes.
  const { upgradedNodes } = await getLabImages(deps, recipe, { request, found });
  const hasMixedVersions = upgradedNodes.length > 0 && upgradedNodes.length < found.nodes.length;
  return hasMixedVersions ? steps.filter(({ kind }) => kind === 'nodes') : steps;
}

/** Starts the lab's stopped nodes. @throws LabError if that would cause a split brain or lose writes */
async function startStopped(deps: RunsDeps, lab: string): Promise<void> {
  const { engine, labs, recipes } = deps;
  const found = await labs.find(lab);
  const stoppedNodes = found.nodes.filter(({ state }) => state === 'stopped');
  if (stoppedNodes.length === 0) return;
  const recipe = getLabRecipe(recipes, readLabRequest(lab, found), found);
  // A recipe has `startsActive` if a server can start as a primary, and so become a second one.
  if (recipe.startsActive !== undefined) {
    const view = hasRunningNode(found) ? await labs.inspect(lab, { timeout: planInspectTimeoutMs }) : null;
    await refuseSecondActive(engine, { lab, recipe, nodes: found.nodes, view });
  }
  // `isImplied` tells the guard that the start is a side effect of what the user requested.
  await guardNodeReturn(
    deps,
    lab,
    'start',
    stoppedNodes.map(({ node }) => node),
    { isImplied: true },
  );
  await Promise.all(stoppedNodes.map(({ id }) => engine.nodes.start(id)));
}

/** Recreates and starts missing nodes whose data still exists. */
export async function recreateMissingNodes(deps: RunsDeps, lab: string): Promise<void> {
  const [found, volumes] = await Promise.all([deps.labs.find(lab), deps.engine.volumes.list(lab)]);
  if (volumes.length === 0) return;
  const request = readLabRequest(lab, found);
  const recipe = getLabRecipe(deps.recipes, request, found);
  const subnets = deriveLabSubnets(found, listNetworkRoles(recipe, request));
  if (recipe.upgrade === undefined || subnets === null) return;
  const images = await getLabImages(deps, recipe, { request, found });
  // Only a recipe with an `upgrade` gets here. Such a recipe stores its data in volumes, which outlive the containers.
  const labRemnants = { recipe, request, subnets, found, volumes, images };
  if (!needsRecreation(labRemnants)) return;
  const view = hasRunningNode(found) ? await waitForNodesToRespond(deps.labs, lab, recipe) : null;
  const hasRespondingNode = view?.nodes.some(({ answers }) => answers.answers) === true;
  const members = hasRespondingNode ? listCountedNodes(view, subnets) : null;
  // Null means that the membership is unknown. A lab without any container has no cluster, and so no members.
  await recreateNodes(deps, { ...labRemnants, members: found.nodes.length === 0 ? [] : members });
}

const hasRunningNode = ({ nodes }: FoundResources): boolean => nodes.some(({ state }) => state === 'running');

/**
 * How long a node may take to respond once its daemons listen. It is also how long the daemons may take to begin
 * listening after the node's start. A busy machine needs this much.
 */
const responseTimeoutMs = 10_000;

/**
 * Waits until all running nodes of a lab have responded or have timed out, and returns a view of the lab. The recipe
 * decides what an unresponsive node means.
 *
 * A node whose daemons still do not listen `responseTimeoutMs` after its start belongs to no cluster yet, so it is not
 * waited for. The exception is a recipe with `respondsUnformed`, whose nodes listen even outside a cluster.
 * @throws LabError 'input/unknown' | 'engine/unreachable'
 */
export async function waitForNodesToRespond(
  labs: Pick<Labs, 'inspect' | 'waitFor'>,
  lab: string,
  recipe: Pick<Recipe, 'respondsUnformed'>,
): Promise<LabView> {
  const deadlineAt = Date.now() + planInspectTimeoutMs;
  const unmet = (current: LabView) => {
    const names = listUnresponsiveNodes(current).map(({ name }) => name);
    return names.length === 0 ? null : `${names.join(', ')} not responding`;
  };
  for (;;) {
    const view = await labs.inspect(lab, { timeout: planInspectTimeoutMs });
    const longestWaitMs = Math.max(0, ...listUnresponsiveNodes(view).map((node) => getRemainingWaitMs(node, recipe)));
    const timeoutMs = Math.min(longestWaitMs, deadlineAt - Date.now());
    if (timeoutMs <= 0) return view;
    try {
      await labs.waitFor(lab, unmet, { timeout: timeoutMs, signal: new AbortController().signal });
    } catch (error) {
      if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
      return labs.inspect(lab, { timeout: planInspectTimeoutMs });
    }
    // Inspect again: on a busy machine, a node that has just responded can be late with its next response.
  }
}

const listUnresponsiveNodes = ({ nodes }: LabView) =>
  nodes.filter(({ state, answers }) => state === 'running' && !answers.answers);

/** Returns how much longer to wait for an unresponsive node. */
function getRemainingWaitMs(
  { answers, since }: NodeView,
  { respondsUnformed }: Pick<Recipe, 'respondsUnformed'>,
): number {
  // `asking` means that the initial poll is still pending, and `observedAt` that the node has responded before.
  const listens = respondsUnformed === true || answers.asking === true || answers.observedAt !== null;
  if (listens) return responseTimeoutMs;
  // Otherwise wait only for the rest of the time that the daemons have after the node's start (`since`).
  const now = Date.now();
  return (since ?? now) + responseTimeoutMs - now;
}
