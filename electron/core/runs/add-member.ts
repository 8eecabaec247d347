import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import { quoteRemedy } from '../../../shared/verdict/remedy.ts';
import {
  assertNodeCanJoin,
  explainLeaveRefusal,
  explainJoinRefusal,
  explainWhyNodeIsNeeded,
} from '../recipes/guard/membership.ts';
import { isCheckStep, listStepNodes, type Step } from '../steps/step.ts';
import type { RunsDeps } from './deps.ts';
import { chooseNewNodeImage, getLabImages, imageStep, findImageInUse, withBaseOfExistingNodes } from './node-images.ts';
import { planInspectTimeoutMs, readLab, type LabWithRecipe } from './read-lab.ts';
import { refuseDuringRecovery } from './recovery/retained-nodes.ts';
import { refuseAnyCut } from './refuse-cuts.ts';
import { chooseJoinZone, withNodeZones } from './node-zones.ts';
import type { JoinRequest } from '../recipes/lab.ts';
import { hasFormedCluster } from '../recipes/by-hand.ts';
import { pauseBeforeJoin } from './form-rest.ts';
import { createUnreachableError } from '../../lib/unknown-errors.ts';

/**
 * Reads the lab that a new node is about to join. If something blocks the join that should pass by itself, first waits
 * for that. This is so during an election, and just after a member has left.
 */
export async function readLabForJoin(deps: RunsDeps, name: string, hasMemberJustLeft = false): Promise<LabWithRecipe> {
  const lab = await readLab(deps, name);
  const findTemporaryObstacle = (view: LabView) => {
    const isWorthWaiting = hasMemberJustLeft || isElecting(view);
    return isWorthWaiting ? explainJoinRefusal(view) : null;
  };
  const mustWait = lab.view !== null && hasFormedCluster(lab) && findTemporaryObstacle(lab.view) !== null;
  if (!mustWait) return lab;
  try {
    await deps.labs.waitFor(name, findTemporaryObstacle, {
      timeoutMs: planInspectTimeoutMs,
      signal: new AbortController().signal,
    });
  } catch (error) {
    // Ignore the timeout: `buildJoinSteps` reports what still blocks the join.
    if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
  }
  return readLab(deps, name);
}

/** Whether a database whose members vote has no leader at the moment. */
function isElecting({ databases }: LabView): boolean {
  return databases.map(getTally).some(({ state, votes }) => votes && state === 'no-leader');
}

/**
 * Builds the steps that add `node` to the lab's cluster: the recipe's checks, then the image build if one is needed,
 * then the recipe's changes. A failed join is undone, so each change whose undo could break the cluster gets a guard.
 * @throws LabError 'input/invalid' if the node cannot join
 */
export async function buildJoinSteps(
  deps: RunsDeps,
  lab: LabWithRecipe,
  { node, zone = chooseJoinZone(lab, node), memberName, isStepByStep }: JoinRequest,
): Promise<readonly Step[]> {
  const { recipe, ...labState } = lab;
  const { request, resources, view } = labState;
  refuseAnyCut(request.name, resources, 'A node cannot be added');
  await refuseDuringRecovery(deps, request.name);
  const { image, buildSteps, isInUse } = await chooseImage(deps, lab);
  if (view !== null && hasFormedCluster(lab)) assertNodeCanJoin(view);
  const recipeSteps = recipe.planAddMember({ ...labState, image, node, zone, memberName, isStepByStep });
  const plan = withNodeZones(
    isStepByStep === true ? pauseBeforeJoin(recipeSteps) : recipeSteps,
    new Map([[node, zone]]),
  );
  const steps = isInUse === true ? withBaseOfExistingNodes(plan, resources) : plan;
  refuseIfNeededNodeIsDown(lab, steps, node);
  const changes = steps.filter((step) => !isCheckStep(step));
  return [
    ...steps.filter(isCheckStep),
    ...buildSteps,
    ...changes.map((step) => (hasFormedCluster(lab) ? withUndoGuard(step, node) : step)),
  ];
}

/**
 * Adds a guard to the two kinds of step whose undo could break the cluster, so that the undo is refused while the
 * cluster depends on the new node: the step that creates the node, and commands whose undo makes it leave.
 */
function withUndoGuard(step: Step, node: string): Step {
  const createsNode = step.kind === 'nodes';
  if (createsNode) return { ...step, undoGuard: (view) => explainWhyNodeIsNeeded(view, node) };
  // An undo that runs without asking the user only restarts what its step has stopped, so the node stays a member.
  const undoLeavesCluster = step.kind === 'commands' && step.undo !== undefined && step.undoesWithoutAsking !== true;
  return undoLeavesCluster ? { ...step, undoGuard: (view) => explainLeaveRefusal(view, node) } : step;
}

/** Chooses the image of the new node, and returns the step that builds that image if it may be missing. */
async function chooseImage(
  deps: RunsDeps,
  lab: LabWithRecipe,
): Promise<{ image: string; buildSteps: readonly Step[]; isInUse?: true }> {
  const image = chooseNewNodeImage(lab.resources.nodes, await getLabImages(deps, lab.recipe, lab));
  const imageInUse = await findImageInUse(deps.engine, lab.recipe, { ...lab, image: image.tag });
  if (imageInUse !== null) return { image: imageInUse, buildSteps: [], isInUse: true };
  // The image may be missing if another version of Quorate, which has different images, deployed the lab. Only
  // container images are looked up here. For virtual machines the step is always added; it builds nothing if the image
  // exists.
  const { vm } = lab.request;
  const isKnownToExist = !vm && (await deps.engine.images.exists(image.tag));
  return { image: image.tag, buildSteps: isKnownToExist ? [] : [imageStep(image, vm)] };
}

/**
 * Refuses the join if a step needs an existing node that is not running, such as the node that holds the certificate
 * authority.
 */
function refuseIfNeededNodeIsDown(
  { request, resources }: LabWithRecipe,
  steps: readonly Step[],
  joiningNode: string,
): void {
  for (const step of steps.filter(({ kind }) => kind !== 'wait')) {
    const neededNodes = listStepNodes(step).filter((node) => node !== joiningNode);
    const getNodeState = (name: string) => resources.nodes.find((existing) => existing.node === name)?.state;
    const node = neededNodes.find((one) => getNodeState(one) !== 'running');
    if (node === undefined) continue;
    if (getNodeState(node) === 'unreachable') throw createUnreachableError(node);
    const nodeExists = getNodeState(node) !== undefined;
    const remedy = { do: getNodeState(node) === 'paused' ? 'resume' : 'start', nodes: [node] } as const;
    throw new LabError(
      'input/invalid',
      `No node can join, because "${step.title}" needs ${node}, which is not running.`,
      {
        field: 'node',
        ...(nodeExists && { fix: quoteRemedy(request.name, remedy) }),
      },
    );
  }
}
