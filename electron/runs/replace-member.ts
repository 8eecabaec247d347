import { LabError } from '../../shared/errors.ts';
import { hasVotes } from '../../shared/model/database.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { copyWords } from '../../shared/verdict/copy-words.ts';
import { tallyOf } from '../../shared/verdict/quorum.ts';
import { membersWithoutContainer } from '../labs/left-behind.ts';
import { requestOf } from '../labs/request-of.ts';
import { unknownNode } from '../lib/unknown.ts';
import type { Leaving } from '../recipes/lab.ts';
import { refuseUnapproved } from './approval.ts';
import type { RunsDeps } from './deps.ts';
import type { Plans } from './plans.ts';
import { emptyLab, readLab } from './read-lab.ts';
import { containersOf } from './recovery/open-changes.ts';
import { refuseAnyCut } from './refuse-cuts.ts';
import type { RunPlan } from './run-plan.ts';

/** What such a run is called. */
export const replaceTitle = (lab: string, node: string): string => `Replace ${node} in ${lab}`;

const numberOf = (node: string) => Number(/^node-([1-9]\d*)$/.exec(node)?.[1]);

/**
 * Removes a node, then lets an empty one with its name join. If the lab has lost that node altogether, it is only added.
 * @throws LabError 'input/*' before anything is changed, also for what would only fail after the removal
 */
export async function planReplace(deps: RunsDeps, plans: Plans, lab: string, leaving: Leaving): Promise<RunPlan> {
  const { node } = leaving;
  const title = replaceTitle(lab, node);
  const { recipe, ...present } = await readLab(deps, lab);
  const { found, view } = present;
  const names = found.nodes.map((one) => one.node);
  const isKnown = names.includes(node) || (view !== null && membersWithoutContainer(found, view).includes(node));
  const isOpen = (await deps.openChanges?.of(lab, () => Promise.resolve(found)))?.title === title;
  const highest = Math.max(requestOf(lab, found).nodes, ...names.map(numberOf).filter(Number.isFinite));
  if (!isKnown && !isOpen && !(numberOf(node) <= highest)) throw unknownNode(lab, node, found.nodes);
  refuseAnyCut(lab, found, 'A node cannot be replaced');
  const ended = async () => deps.openChanges?.forget(lab);
  const add = async (): Promise<RunPlan> => ({ ...(await plans.addMember(lab, node)), title, ended });
  if (!isKnown) return add();
  if (view !== null) refuseWithoutPrimary(view, node);
  await refuseUnapproved(deps.recipes, recipe.deploy({ ...present, ...emptyLab }), () => Promise.resolve(found));
  const old = found.nodes.find((one) => one.node === node)?.id;
  const removal = await plans.removeMember(lab, { ...leaving, isReplaced: true });
  return {
    ...removal,
    title,
    open: { title, containers: containersOf(found, [node]), rest: { do: 'replace-member', node, old } },
    becomes: () => {
      removal.closeTerminals();
      return add();
    },
  };
}

function refuseWithoutPrimary({ databases }: LabView, node: string): void {
  const database = databases.find((one) => !hasVotes(one) && tallyOf(one).leaders.length === 0);
  if (database === undefined) return;
  const { missing, backup } = copyWords(database);
  throw new LabError('input/invalid', `${database.short} has no ${missing} that a new ${node} could copy.`, {
    field: 'node',
    fix:
      database.promotedBy === undefined
        ? `Promote a ${backup} first.`
        : `Wait until ${database.promotedBy} has promoted a ${backup}. Repair it first if it cannot.`,
  });
}
