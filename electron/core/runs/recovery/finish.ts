import { isAway } from '../../../../shared/verdict/stale-membership.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { FoundResources } from '../../../engines/found-resources.ts';
import type { Step } from '../../steps/step.ts';
import { listClusterMemberNames } from '../../labs/status/collect/lost-containers.ts';
import type { Labs } from '../../labs/labs.ts';
import { readLabRequest } from '../../labs/read-lab-request.ts';
import { deriveLabSubnets } from '../../../engines/subnets.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import { refuseStaleMembership } from '../guard-membership.ts';
import { guardNodeReturn } from '../guard-nodes.ts';
import { assertStepsApproved } from '../approval.ts';
import { emptyLab, resolveImageTags, planInspectTimeoutMs, listNetworkRoles } from '../read-lab.ts';
import { getLabImages, findImageInUse, withBaseOfExistingNodes } from '../node-images.ts';
import type { RunsDeps } from '../deps.ts';
import type { SubnetChoice } from '../subnet-choice.ts';
import { needsRecreation, recreateNodes, reuseVolumes } from './recreate-nodes.ts';
import { refuseSecondActive } from './second-active.ts';
import { getLabRecipe } from '../../recipes/catalogue.ts';
import { mapCurrentZones, withNodeZones } from '../node-zones.ts';
import { createNoResponseError, listUnobservedNodes } from '../../recipes/no-response.ts';
import { createUnreachableError } from '../../../lib/unknown-errors.ts';
import { isUnobserved } from '../../../../shared/model/observed.ts';

/**
 * Plans how to complete a lab whose deploy, or another change, was interrupted. This is what happens after a `kill -9`
 * of the backend:
 *
 * 1. Nothing, until the user asks for it. The labels in the engine record what exists, so the next backend shows the
 *    lab as incomplete. `quorate finish` and the Finish button start a run.
 * 2. The run waits until the commands that the killed backend started have exited.
 * 3. After an interrupted trial the run restores the lab, and after an interrupted restore it repeats the restore. In
 *    both cases it ends there.
 * 4. It starts stopped nodes, unless that would cause a split brain or empty a database, and recreates missing nodes
 *    whose data still exists.
 * 5. It waits for the nodes to respond, because only they know the cluster's membership.
 * 6. It plans the deploy again. The recipe omits what already exists, so the plan contains only what remains to be
 *    done.
 * 7. Finally it runs the follow-up actions of the lab file, starting with the first one that has not run.
 *
 * This function performs steps 4 to 6. It is also used when a user retries a failed deploy.
 * @param reusedVolumes the volumes that earlier attempts of this run have reused, and that a retry must not empty. This
 *   call adds its own
 */
export async function planFinishSteps(
  deps: RunsDeps,
  subnetChoice: SubnetChoice,
  lab: string,
  reusedVolumes: Set<string>,
): Promise<readonly Step[]> {
  const { engine, images, labs, recipes } = deps;
  await startStoppedNodes(deps, lab);
  await recreateMissingNodes(deps, lab);
  // This edit changes no link fault. It is made for its side effect: the engine removes idle sidecars, such as those
  // left by an interrupted change.
  await engine.links.change(lab, (links) => links, { signal: new AbortController().signal });
  const [resources, volumes] = await Promise.all([engine.list(lab), engine.volumes.list(lab)]);
  const request = readLabRequest(lab, resources);
  const recipe = getLabRecipe(recipes, request, resources);
  const view = await observeWholeLab(labs, lab, recipe, resources);
  // The plan of a deploy also starts the stopped servers of running nodes.
  const nodesWithAbsentServer = (view?.databases ?? []).flatMap(({ replicas }) =>
    replicas.filter(isAway).map(({ node }) => node),
  );
  await refuseStaleMembership(deps, lab, resources, nodesWithAbsentServer);
  const networkRoles = listNetworkRoles(recipe, request);
  // If the subnets cannot be derived from the lab's resources, choose new ones.
  const subnets =
    deriveLabSubnets(resources, networkRoles) ??
    (await subnetChoice.chooseAndReserve(lab, networkRoles, /* subnets to avoid */ []));
  const labState = { request, subnets, resources, view, ...(await resolveImageTags(images, recipe, request)) };
  // A lab from a recipe folder or with a layer keeps the image that its members run, so that needs no build.
  const imageInUse = await findImageInUse(engine, recipe, labState);
  const plan =
    imageInUse === null
      ? recipe.planDeploy(labState)
      : withBaseOfExistingNodes(recipe.planDeploy({ ...labState, image: imageInUse }), resources).filter(
          (step) => step.kind !== 'image' || step.tag !== imageInUse,
        );
  const steps = reuseVolumes(
    withNodeZones(plan, mapCurrentZones(labState)),
    { nodesAndNetworks: resources, volumes },
    reusedVolumes,
  );
  // In the middle of an upgrade the lab cannot become healthy, because upgraded nodes wait for the others. The steps
  // that wait for it would fail, so only those that create nodes are returned.
  const { upgradedNodes } = await getLabImages(deps, recipe, { request, resources });
  const hasMixedVersions = upgradedNodes.length > 0 && upgradedNodes.length < resources.nodes.length;
  return hasMixedVersions ? steps.filter(({ kind }) => kind === 'nodes') : steps;
}

/** Starts the lab's stopped nodes. @throws LabError if that would cause a split brain or lose writes */
export async function startStoppedNodes(deps: RunsDeps, lab: string): Promise<void> {
  const { engine, labs, recipes } = deps;
  const resources = await labs.requireResources(lab);
  const stoppedNodes = resources.nodes.filter(({ state }) => state === 'stopped');
  if (stoppedNodes.length === 0) return;
  const recipe = getLabRecipe(recipes, readLabRequest(lab, resources), resources);
  // Only a recipe with this method has servers that can start as a primary, and so become a second one.
  if (recipe.listDatabasesStartingAsPrimary !== undefined) {
    const view = hasRunningNode(resources) ? await labs.inspect(lab, { timeoutMs: planInspectTimeoutMs }) : null;
    await refuseSecondActive(engine, { lab, recipe, nodes: resources.nodes, view });
  }
  // The user has not asked for this start explicitly. With `isImplied`, the guard also refuses if it cannot tell
  // whether the start is safe.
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
  const [resources, volumes] = await Promise.all([deps.labs.requireResources(lab), deps.engine.volumes.list(lab)]);
  if (volumes.length === 0) return;
  const request = readLabRequest(lab, resources);
  const recipe = getLabRecipe(deps.recipes, request, resources);
  const subnets = deriveLabSubnets(resources, listNetworkRoles(recipe, request));
  // Only a recipe that can be upgraded stores its data in volumes, which outlive the containers.
  if (recipe.upgrade === undefined || subnets === null) return;
  const images = await getLabImages(deps, recipe, { request, resources });
  const labRemnants = { recipe, request, subnets, nodesAndNetworks: resources, volumes, images };
  if (!needsRecreation(labRemnants)) return;
  const deploySteps = recipe.planDeploy({ ...emptyLab, request, subnets, image: images.defaultImage.tag });
  const nodeSteps = deploySteps.filter(({ kind }) => kind === 'nodes');
  await assertStepsApproved(deps, nodeSteps, () => Promise.resolve(resources));
  const view = await observeWholeLab(deps.labs, lab, recipe, resources);
  const hasRespondingNode = view?.nodes.some(isResponding) === true;
  const membersIfKnown = hasRespondingNode ? listClusterMemberNames(view, subnets) : null;
  // A lab without any container has no cluster, so it is known to have no members.
  await recreateNodes(deps, { ...labRemnants, members: resources.nodes.length === 0 ? [] : membersIfKnown });
}

/**
 * Returns a view in which every node has responded or was seen to fail, or null if no node runs. A plan would take an
 * unobserved node for one that is not set up yet.
 * @throws LabError 'source/silent' | 'engine/unreachable'
 */
async function observeWholeLab(
  labs: RunsDeps['labs'],
  lab: string,
  recipe: Recipe,
  resources: FoundResources,
): Promise<LabView | null> {
  const unreachable = resources.nodes.find(({ state }) => state === 'unreachable');
  if (unreachable !== undefined) throw createUnreachableError(unreachable.node);
  if (!hasRunningNode(resources)) return null;
  const view = await waitForNodesToRespond(labs, lab, recipe);
  const unobservedNodes = listUnobservedNodes(view);
  if (unobservedNodes.length > 0) throw createNoResponseError(view, unobservedNodes, 'what is left to do');
  return view;
}

/** A node's field `answers` is an observed value, whose own `answers` says whether the node responds. */
const isResponding = ({ answers: observation }: NodeView): boolean => observation.answers;

const hasRunningNode = ({ nodes }: FoundResources): boolean => nodes.some(({ state }) => state === 'running');

/**
 * How long a node may take for each of two phases: from its start until its daemons listen, and from then until they
 * respond. A busy machine needs this much.
 */
const responseTimeoutMs = 10_000;

/**
 * Waits until all running nodes of a lab have responded or have timed out, and returns a view of the lab.
 *
 * In most recipes, the daemons only listen once the node is in a cluster. A node whose daemons do not listen
 * `responseTimeoutMs` after its start is therefore not waited for.
 * @throws LabError 'input/unknown' | 'engine/unreachable'
 */
export async function waitForNodesToRespond(
  labs: Pick<Labs, 'inspect' | 'waitFor'>,
  lab: string,
  recipe: Pick<Recipe, 'respondsWithoutCluster'>,
): Promise<LabView> {
  const deadlineAt = Date.now() + planInspectTimeoutMs;
  const unmet = (current: LabView) => {
    const names = listUnresponsiveNodes(current).map(({ name }) => name);
    return names.length === 0 ? null : `${names.join(', ')} not responding`;
  };
  for (;;) {
    const view = await labs.inspect(lab, { timeoutMs: planInspectTimeoutMs });
    const longestWaitMs = Math.max(0, ...listUnresponsiveNodes(view).map((node) => getRemainingWaitMs(node, recipe)));
    const timeoutMs = Math.min(longestWaitMs, deadlineAt - Date.now());
    if (timeoutMs <= 0) return view;
    try {
      await labs.waitFor(lab, unmet, { timeoutMs, signal: new AbortController().signal });
    } catch (error) {
      if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
      return labs.inspect(lab, { timeoutMs: planInspectTimeoutMs });
    }
    // Inspect again: on a busy machine, a node that has just responded can be late with its next response.
  }
}

const listUnresponsiveNodes = ({ nodes }: LabView) =>
  nodes.filter((node) => node.state === 'running' && !isResponding(node));

/**
 * Returns how much longer to wait for an unresponsive node. If its daemons probably listen, they get the full time to
 * respond. That is so if they need no cluster, if they are unobserved, or if they have responded before.
 */
function getRemainingWaitMs(
  { answers, since: startedAt }: NodeView,
  { respondsWithoutCluster }: Pick<Recipe, 'respondsWithoutCluster'>,
): number {
  const hasRespondedBefore = answers.observedAt !== null;
  const isPresumedListening = respondsWithoutCluster === true || isUnobserved(answers) || hasRespondedBefore;
  if (isPresumedListening) return responseTimeoutMs;
  // Otherwise wait only for the rest of the time in which the daemons may begin to listen.
  const now = Date.now();
  return (startedAt ?? now) + responseTimeoutMs - now;
}
