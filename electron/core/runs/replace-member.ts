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

/** What such a run is called. */
export const replaceTitle = (lab: string, node: string): string => `Replace ${node} in ${lab}`;

const numberOf = (node: string) => Number(/^node-([1-9]\d*)$/.exec(node)?.[1]);

/**
 * Removes a node, then lets an empty one with its name join. If the lab has lost that node altogether, it is only
 * added. The join is planned and checked before the removal, and the old disk is kept until the new node works.
 * @throws LabError 'input/*' before anything is changed, also for what would only fail after the removal
 */
export async function planReplace(deps: RunsDeps, plans: Plans, lab: string, leaving: Leaving): Promise<RunPlan> {
  const { node } = leaving;
  const title = replaceTitle(lab, node);
  const { recipe, ...present } = await readForJoin(deps, lab);
  const { found, view } = present;
  const names = found.nodes.map((one) => one.node);
  const isKnown = names.includes(node) || (view !== null && membersWithoutContainer(found, view).includes(node));
  const isOpen = (await deps.openChanges?.of(lab, () => Promise.resolve(found)))?.title === title;
  const highest = Math.max(requestOf(lab, found).nodes, ...names.map(numberOf).filter(Number.isFinite));
  if (!isKnown && !isOpen && !(numberOf(node) <= highest)) throw unknownNode(lab, node, found.nodes);
  refuseAnyCut(lab, found, 'A node cannot be replaced');
  if (!isKnown) return planJoin(deps, plans, lab, node, false);
  await refuseUnapproved(deps.recipes, recipe.deploy({ ...present, ...emptyLab }), () => Promise.resolve(found));
  const old = found.nodes.find((one) => one.node === node)?.id;
  const removal = await plans.removeMember(lab, { ...leaving, isReplaced: true });
  const checked = async (now: LabWithRecipe, steps: readonly Step[]): Promise<readonly Step[]> => [
    ...(await joinSteps(deps, afterRemoval(now, node), node))
      .filter((step) => isCheck(step) || step.kind === 'image')
      .map((step) => ({ ...step, id: `before:${step.id}` })),
    ...steps.flatMap((step) => (step.kind === 'remove-nodes' ? [...keepDiskSteps(deps, now, node), step] : step)),
  ];
  return {
    ...removal,
    title,
    steps: await checked({ recipe, ...present }, removal.steps),
    replan: async (failed) => checked(await readForJoin(deps, lab), (await removal.replan(failed)) ?? removal.steps),
    open: { title, containers: containersOf(found, [node]), rest: { do: 'replace-member', node, old } },
    advice: () => replacementAdvice(deps, lab, node),
    becomes: () => {
      removal.closeTerminals();
      return planJoin(deps, plans, lab, node, true);
    },
  };
}

/**
 * What `finish` does once the old container is gone. Null if the new one has to be started first, as the usual `finish`
 * does.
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
 * The lab as the new node will find it. The old node's replicas still count, since the plan of the removal makes sure
 * of a quorum and a primary without them. Only its side of a split ends with it.
 */
function afterRemoval(lab: LabWithRecipe, node: string): LabWithRecipe {
  const { found, view } = lab;
  const unsplit = (database: DatabaseView): DatabaseView =>
    tallyOf(database).state === 'split'
      ? { ...database, replicas: database.replicas.filter((one) => one.node !== node) }
      : database;
  return {
    ...lab,
    found: { ...found, nodes: found.nodes.filter((one) => one.node !== node) },
    view: view && {
      ...view,
      members: view.members.filter((member) => (member.node ?? member.name) !== node),
      databases: view.databases.map(unsplit),
    },
  };
}
