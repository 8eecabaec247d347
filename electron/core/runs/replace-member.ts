import type { DatabaseView } from '../../../shared/model/database.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import { listMembersWithoutContainer } from '../labs/members-without-container.ts';
import { readLabRequest } from '../labs/read-lab-request.ts';
import { createNoSuchNodeError } from '../../lib/unknown-errors.ts';
import type { JoinRequest, RemovalRequest } from '../recipes/lab.ts';
import { assertStepsApproved } from './approval.ts';
import type { RunsDeps } from './deps.ts';
import type { RunPlanner } from './plans.ts';
import { emptyLab, readLab, type LabWithRecipe } from './read-lab.ts';
import { listContainerIds } from './recovery/open-changes.ts';
import { refuseAnyCut } from './refuse-cuts.ts';
import type { RunPlan } from './run-plan.ts';
import { isCheckStep, type Step } from '../steps/step.ts';
import { buildJoinSteps, readLabForJoin } from './add-member.ts';
import { waitForNodesToRespond } from './recovery/finish.ts';
import { buildRetainDiskSteps, getReplacementAdvice } from './snapshots/replaced-disks.ts';
import { mapCurrentZones } from './node-zones.ts';

/** Formats the title of the run that replaces a node. */
export const formatReplaceTitle = (lab: string, node: string): string => `Replace ${node} in ${lab}`;

/** Returns e.g. 3 for `node-3`, and NaN for any other kind of name. */
const parseNodeNumber = (node: string) => Number(/^node-([1-9]\d*)$/.exec(node)?.[1]);

/**
 * Plans the replacement of a node by an empty node with the same name, member name and zone. It has three phases:
 * 1. Run the checks of the join and build its image, so that nothing is removed if the join would be refused.
 * 2. Remove the old node. Its disk is retained until the new node works.
 * 3. Plan and run the join.
 *
 * If the node has no container and the cluster no longer lists it, only the join is planned.
 * @throws LabError 'input/*' before anything is changed, even for problems that would only appear after the removal
 */
export async function planReplace(
  deps: RunsDeps,
  planner: RunPlanner,
  lab: string,
  { isStepByStep, ...removalRequest }: RemovalRequest & Pick<JoinRequest, 'isStepByStep'>,
): Promise<RunPlan> {
  const { node } = removalRequest;
  const title = formatReplaceTitle(lab, node);
  const { recipe, ...labState } = await readLabForJoin(deps, lab);
  const { resources, view } = labState;
  const needsRemoval =
    resources.nodes.some((container) => container.node === node) ||
    (view !== null && listMembersWithoutContainer(resources, view).includes(node));
  // A node of which nothing is left is accepted in two cases: an interrupted replacement has removed it, or its number
  // shows that it may have belonged to the lab.
  const interruptedChange = await deps.openChanges?.findApplicable(lab, () => Promise.resolve(resources));
  const isResumingReplacement = interruptedChange?.title === title;
  const hasPlausibleNumber = isNodeNumberInRange(lab, resources, node);
  if (!needsRemoval && !isResumingReplacement && !hasPlausibleNumber)
    throw createNoSuchNodeError(lab, node, resources.nodes);
  refuseAnyCut(lab, resources, 'A node cannot be replaced');
  const remainingWork = isResumingReplacement ? interruptedChange.rest : undefined;
  const recorded = remainingWork?.do === 'replace-member' ? remainingWork : undefined;
  const zone = recorded?.zone ?? mapCurrentZones(labState).get(node);
  const memberName = findCustomMemberName(view, node) ?? recorded?.memberName;
  const joinRequest = { node, zone, memberName, isStepByStep };
  if (!needsRemoval) return planJoin(deps, planner, lab, joinRequest, { hasOldNodeJustLeft: false });
  // Creating the new node needs the user's approval of the recipe, as a deploy does. So before anything is removed,
  // plan a deploy as if the lab had no nodes, only to check that approval.
  const freshDeploySteps = recipe.planDeploy({ ...labState, ...emptyLab });
  await assertStepsApproved(deps, freshDeploySteps, () => Promise.resolve(resources));
  const oldContainerId = resources.nodes.find((container) => container.node === node)?.id;
  const removalPlan = await planner.removeMember(lab, { ...removalRequest, isReplaced: true });
  const buildSteps = async (currentLab: LabWithRecipe, removalSteps: readonly Step[]): Promise<readonly Step[]> => [
    ...(await buildJoinPreflightSteps(deps, currentLab, node)),
    ...withDiskRetention(deps, currentLab, node, removalSteps),
  ];
  return {
    ...removalPlan,
    title,
    steps: await buildSteps({ recipe, ...labState }, removalPlan.steps),
    replan: async (failure) =>
      buildSteps(await readLabForJoin(deps, lab), (await removalPlan.replan(failure)) ?? removalPlan.steps),
    // If this run is interrupted, `quorate finish` continues from this record. The old container's id tells it whether
    // the node is still the old one.
    resumeRecord: {
      title,
      containers: listContainerIds(resources, [node]),
      rest: { do: 'replace-member', node, old: oldContainerId, zone, memberName },
    },
    getFailureAdvice: () => getReplacementAdvice(deps, lab, node),
    // After the removal, the run continues with the join.
    planNext: () => {
      removalPlan.closeTerminals();
      return planJoin(deps, planner, lab, joinRequest, { hasOldNodeJustLeft: true });
    },
  };
}

/** Returns the name of the member on a node, if that is not the node's own name. */
const findCustomMemberName = (view: LabWithRecipe['view'], node: string): string | undefined =>
  view?.members.find((member) => member.node === node && member.name !== node)?.name;

/**
 * Whether a node's number is at most the lab's requested size or the highest number of its containers, as for `node-2`
 * in a lab of three. False for a name without a number.
 */
function isNodeNumberInRange(lab: string, resources: LabWithRecipe['resources'], node: string): boolean {
  const requestedSize = readLabRequest(lab, resources).nodes;
  const containerNumbers = resources.nodes.map((container) => parseNodeNumber(container.node)).filter(Number.isFinite);
  return parseNodeNumber(node) <= Math.max(requestedSize, ...containerNumbers);
}

/** Builds the steps of the join that can run before the removal: its checks, and the build of its image. */
async function buildJoinPreflightSteps(deps: RunsDeps, lab: LabWithRecipe, node: string): Promise<readonly Step[]> {
  const joinSteps = await buildJoinSteps(deps, predictAfterRemoval(lab, node), { node });
  return joinSteps
    .filter((step) => isCheckStep(step) || step.kind === 'image')
    .map((step) => ({ ...step, id: `before:${step.id}` }));
}

/** Inserts the steps that retain the old node's disk before the step that removes its container. */
function withDiskRetention(
  deps: RunsDeps,
  lab: LabWithRecipe,
  node: string,
  removalSteps: readonly Step[],
): readonly Step[] {
  return removalSteps.flatMap((step) =>
    step.kind === 'remove-nodes' ? [...buildRetainDiskSteps(deps, lab, node), step] : step,
  );
}

/**
 * Plans what `quorate finish` does for an interrupted replacement once the old container is gone. Returns null if the
 * new container must be started first, which the ordinary `finish` plan does.
 */
export async function planRestOfReplace(
  deps: RunsDeps,
  planner: RunPlanner,
  lab: string,
  { node, memberName }: Pick<JoinRequest, 'node' | 'memberName'>,
): Promise<RunPlan | null> {
  const newContainer = (await deps.labs.requireResources(lab)).nodes.find((container) => container.node === node);
  if (newContainer === undefined) return planReplace(deps, planner, lab, { node, force: false });
  if (newContainer.state !== 'running' && newContainer.state !== 'created') return null;
  await waitForNodesToRespond(deps.labs, lab, (await readLab(deps, lab)).recipe);
  return planJoin(deps, planner, lab, { node, memberName }, { hasOldNodeJustLeft: true });
}

/**
 * Plans the join of the new node, under the title of the replacement.
 * @param hasOldNodeJustLeft if true, the cluster may first need time to recover
 */
async function planJoin(
  deps: RunsDeps,
  planner: RunPlanner,
  lab: string,
  joinRequest: JoinRequest,
  { hasOldNodeJustLeft }: { readonly hasOldNodeJustLeft: boolean },
): Promise<RunPlan> {
  const { node } = joinRequest;
  const plan = await planner.addMember(lab, joinRequest, hasOldNodeJustLeft);
  return {
    ...plan,
    title: formatReplaceTitle(lab, node),
    getFailureAdvice: () => getReplacementAdvice(deps, lab, node),
  };
}

/**
 * Predicts the lab's state after the removal, as the new node will find it. The old node's replicas stay in the view,
 * so that a database keeps its quorum or its primary, as the removal plan ensures. The exception is a database with a
 * split brain: the removal ends the node's side of the split, so its replica is dropped.
 */
function predictAfterRemoval(lab: LabWithRecipe, node: string): LabWithRecipe {
  const { resources, view } = lab;
  const resolveSplit = (database: DatabaseView): DatabaseView =>
    getTally(database).state === 'split'
      ? { ...database, replicas: database.replicas.filter((replica) => replica.node !== node) }
      : database;
  return {
    ...lab,
    resources: { ...resources, nodes: resources.nodes.filter((container) => container.node !== node) },
    view: view && {
      ...view,
      members: view.members.filter((member) => (member.node ?? member.name) !== node),
      databases: view.databases.map(resolveSplit),
    },
  };
}
