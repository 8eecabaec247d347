import type { DatabaseView } from '../../../shared/model/database.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';
import { membersWithoutContainer } from '../labs/left-behind.ts';
import { requestOf } from '../labs/request-of.ts';
import { unknownNode } from '../../lib/unknown.ts';
import type { Leaving } from '../recipes/lab.ts';
import { refuseUnapproved } from './approval.ts';
import type { RunsDeps } from './deps.ts';
import type { Plans } from './plans.ts';
import { emptyLab, readLab, type LabWithRecipe } from './read-lab.ts';
import { containersOf } from './recovery/open-changes.ts';
import { refuseAnyCut } from './refuse-cuts.ts';
import type { RunPlan } from './run-plan.ts';
import { isCheck, type Step } from '../steps/step.ts';
import { joinSteps, readForJoin } from './add-member.ts';
import { whenNodesRespond } from './recovery/finish.ts';
import { keepDiskSteps, replacementAdvice } from './snapshots/replaced-disks.ts';

/** Formats the title of the run that replaces a node. */
export const replaceTitle = (lab: string, node: string): string => `Replace ${node} in ${lab}`;

const parseNodeNumber = (node: string) => Number(/^node-([1-9]\d*)$/.exec(node)?.[1]);

/**
 * Plans the replacement of a node: it is removed, then an empty node with the same name joins. If the lab has lost the
 * node altogether, it is only added. The join is planned and checked before the removal, and the old disk is retained
 * until the new node works.
 * @throws LabError 'input/*' before anything is changed, even for problems that would only appear after the removal
 */
export async function planReplace(deps: RunsDeps, plans: Plans, lab: string, leaving: Leaving): Promise<RunPlan> {
  const { node } = leaving;
  const title = replaceTitle(lab, node);
  const { recipe, ...labState } = await readForJoin(deps, lab);
  const { found, view } = labState;
  const names = found.nodes.map((one) => one.node);
  const isKnown = names.includes(node) || (view !== null && membersWithoutContainer(found, view).includes(node));
  const isResumed = (await deps.openChanges?.of(lab, () => Promise.resolve(found)))?.title === title;
  const highestNumber = Math.max(requestOf(lab, found).nodes, ...names.map(parseNodeNumber).filter(Number.isFinite));
  if (!isKnown && !isResumed && !(parseNodeNumber(node) <= highestNumber)) throw unknownNode(lab, node, found.nodes);
  refuseAnyCut(lab, found, 'A node cannot be replaced');
  if (!isKnown) return planJoin(deps, plans, lab, node, false);
  await refuseUnapproved(deps.recipes, recipe.deploy({ ...labState, ...emptyLab }), () => Promise.resolve(found));
  const oldContainerId = found.nodes.find((one) => one.node === node)?.id;
  const removal = await plans.removeMember(lab, { ...leaving, isReplaced: true });
  const withJoinChecks = async (currentLab: LabWithRecipe, steps: readonly Step[]): Promise<readonly Step[]> => [
    ...(await joinSteps(deps, predictAfterRemoval(currentLab, node), node))
      .filter((step) => isCheck(step) || step.kind === 'image')
      .map((step) => ({ ...step, id: `before:${step.id}` })),
    ...steps.flatMap((step) =>
      step.kind === 'remove-nodes' ? [...keepDiskSteps(deps, currentLab, node), step] : step,
    ),
  ];
  return {
    ...removal,
    title,
    steps: await withJoinChecks({ recipe, ...labState }, removal.steps),
    replan: async (failed) =>
      withJoinChecks(await readForJoin(deps, lab), (await removal.replan(failed)) ?? removal.steps),
    open: { title, containers: containersOf(found, [node]), rest: { do: 'replace-member', node, old: oldContainerId } },
    advice: () => replacementAdvice(deps, lab, node),
    becomes: () => {
      removal.closeTerminals();
      return planJoin(deps, plans, lab, node, true);
    },
  };
}

/**
 * Plans what `quorate finish` does for an interrupted replacement once the old container is gone. Returns null if the
 * new container must be started first, which the ordinary `finish` plan does.
 */
export async function planRestOfReplace(
  deps: RunsDeps,
  plans: Plans,
  lab: string,
  node: string,
): Promise<RunPlan | null> {
  const successor = (await deps.labs.find(lab)).nodes.find((one) => one.node === node);
  if (successor === undefined) return planReplace(deps, plans, lab, { node, force: false });
  if (successor.state !== 'running' && successor.state !== 'created') return null;
  await whenNodesRespond(deps.labs, lab, (await readLab(deps, lab)).recipe);
  return planJoin(deps, plans, lab, node, true);
}

async function planJoin(
  deps: RunsDeps,
  plans: Plans,
  lab: string,
  node: string,
  isSettling: boolean,
): Promise<RunPlan> {
  const plan = await plans.addMember(lab, node, isSettling);
  return { ...plan, title: replaceTitle(lab, node), advice: () => replacementAdvice(deps, lab, node) };
}

/**
 * Predicts the lab's state after the removal, as the new node will find it. The old node's replicas still count, since
 * the removal plan ensures a quorum and a primary without them. They are dropped only from a split-brain database,
 * because the removal ends that side of the split.
 */
function predictAfterRemoval(lab: LabWithRecipe, node: string): LabWithRecipe {
  const { found, view } = lab;
  const resolveSplit = (database: DatabaseView): DatabaseView =>
    tallyOf(database).state === 'split'
      ? { ...database, replicas: database.replicas.filter((one) => one.node !== node) }
      : database;
  return {
    ...lab,
    found: { ...found, nodes: found.nodes.filter((one) => one.node !== node) },
    view: view && {
      ...view,
      members: view.members.filter((member) => (member.node ?? member.name) !== node),
      databases: view.databases.map(resolveSplit),
    },
  };
}
