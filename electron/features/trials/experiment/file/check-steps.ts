import { LabError } from '../../../../../shared/errors.ts';
import { planPartition } from '../../../../../shared/links/partition.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { LabRequest } from '../../../../../shared/model/request.ts';
import { generalWords, offeredWords, roleOf } from '../../../../../shared/model/role-words.ts';
import { mistake, type Mistake } from '../../../../lib/files/mistakes.ts';
import { AllErrors } from '../../../../lib/all-errors.ts';
import { didYouMean } from '../../../../lib/did-you-mean.ts';
import { forceParameter, hasForce } from '../../../../core/recipes/losses.ts';
import type { Recipe } from '../../../../core/recipes/recipe.ts';
import { readRequestedAction, type RecipeRules } from '../../../../core/requests/read-next.ts';
import { shorten } from '../../../../core/requests/read-settings.ts';
import { partitionOf, type ScheduleStep } from './schedule.ts';
import { usableNodes } from '../../trial-lab.ts';
import { diskFor } from '../../../../core/runs/disks/break-disks.ts';

/** What the steps of an experiment are checked against. */
export interface StepsLab {
  readonly recipe: Recipe;
  readonly request: LabRequest;
  readonly view: Pick<LabView, 'name' | 'nodes' | 'networks'>;
  /** Why the engine cannot do this, in a sentence. Null if it can. */
  readonly lacks: Readonly<Record<'pause', string | null>>;
  /** Whether the user accepts that data is erased. */
  readonly force: boolean;
}

type Refuse = (place: string, message: string, fix?: string) => void;
type ActionStep = Extract<ScheduleStep, { kind: 'action' }>;

/** The mistakes of steps that no lab could run. */
export function checkWithoutLab(steps: readonly ScheduleStep[], recipes: Iterable<RecipeRules>): readonly Mistake[] {
  const infos = [...recipes].map(({ info }) => info);
  const actions = [...new Set(infos.flatMap(({ actions }) => actions.map(({ id }) => id)))];
  const isRole = (word: string) => infos.some(({ databases }) => roleOf(word, databases) !== undefined);
  return eachStep(steps, (step, named, refuse) => {
    // Recipes name their auxiliary nodes themselves, so only a slip of a known word is certain.
    const known = [...Object.keys(generalWords), ...named];
    for (const word of step.nodes.filter((one) => !known.includes(one) && !isRole(one))) {
      const near = didYouMean(word, known);
      if (near !== null) refuse('nodes', `There is no node "${shorten(word)}".`, `Did you mean "${near}"?`);
    }
    if (step.kind !== 'action' || actions.includes(step.action)) return;
    const near = didYouMean(step.action, actions);
    const fix = near === null ? 'The reference of the recipes lists their actions.' : `Did you mean "${near}"?`;
    refuse('do', `No recipe has an action "${shorten(step.action)}".`, fix);
  });
}

/** The mistakes of steps in this lab. */
export function checkWithLab(steps: readonly ScheduleStep[], lab: StepsLab): readonly Mistake[] {
  const { view, lacks } = lab;
  const all = view.nodes.map(({ name }) => name);
  const usable = usableNodes(view);
  const { databases } = lab.recipe.info;
  const networks = view.networks.map(({ role }) => role);
  return eachStep(steps, (step, named, refuse) => {
    const wrong = step.nodes.filter(
      (word) => roleOf(word, databases) === undefined && ![...usable, ...named].includes(word),
    );
    for (const word of wrong) {
      const known = `Use ${[...offeredWords(databases), ...named, ...usable].join(', ')}.`;
      if (all.includes(word)) refuse('nodes', `${word} is not running, or is disconnected.`, 'Bring it back first.');
      else refuse('nodes', `${view.name} has no node "${shorten(word)}".`, known);
    }
    const isFollower = (word: string) => roleOf(word, databases) === 'follower' && !named.includes(word);
    const twice = step.nodes.find((word, at) => !isFollower(word) && step.nodes.indexOf(word) !== at);
    if (twice !== undefined) refuse('nodes', `${twice} is named twice.`);
    if (step.as !== undefined && all.includes(step.as)) refuse('as', `"${step.as}" is the name of a node.`);
    if (step.kind === 'node' && step.action === 'pause' && lacks.pause !== null) refuse('step', lacks.pause);
    if (step.kind === 'action') checkAction(step, lab, refuse);
    if (step.kind === 'disk') checkDisk(step, lab, refuse);
    if (step.kind !== 'link' && step.kind !== 'partition') return;
    const { network } = step.kind === 'link' ? step.fault : step;
    if (network !== undefined && !networks.includes(network))
      refuse('network', `${view.name} has no network "${shorten(network)}".`, `It has ${networks.join(', ')}.`);
    if (step.kind === 'partition' && wrong.length === 0 && twice === undefined) checkShape(step, lab, refuse);
  });
}

/** @param check gets the names that earlier steps have given with `as` */
function eachStep(
  steps: readonly ScheduleStep[],
  check: (step: ScheduleStep, named: readonly string[], refuse: Refuse) => void,
): readonly Mistake[] {
  const mistakes: Mistake[] = [];
  for (const [index, step] of steps.entries()) {
    const named = steps.slice(0, index).flatMap(({ as }) => as ?? []);
    check(step, named, (place, message, fix) => {
      const at = step.places?.[place] ?? step.places?.['step'] ?? { line: 1, column: 1 };
      mistakes.push(mistake(at, '', message, fix));
    });
  }
  return mistakes;
}

/** Whether a lab has enough members for a shape does not depend on who has which role then. */
function checkShape(step: Extract<ScheduleStep, { kind: 'partition' }>, { view }: StepsLab, refuse: Refuse): void {
  const all = view.nodes.map(({ name }) => name);
  const free = all.filter((name) => !step.nodes.includes(name));
  const nodes = step.nodes.map((word) => (all.includes(word) ? word : (free.shift() ?? word)));
  try {
    planPartition({ ...view, databases: [] }, partitionOf({ ...step, nodes }));
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    refuse('step', error.message);
  }
}

function checkDisk(
  { fault }: Extract<ScheduleStep, { kind: 'disk' }>,
  { recipe, request }: StepsLab,
  refuse: Refuse,
): void {
  const errors = new AllErrors();
  errors.of(() => diskFor(recipe, request, fault), undefined);
  for (const { message, fix } of errors.all) refuse('step', message, fix);
  if (fault.is === 'wipe' && !recipe.info.canResize)
    refuse('step', `${recipe.info.title} cannot replace a node, so the lab could not be put back.`);
}

function checkAction(step: ActionStep, { recipe, request, force }: StepsLab, refuse: Refuse): void {
  const errors = new AllErrors();
  const asked = { action: step.action, node: step.nodes[0], settings: step.settings };
  const nodes = [...step.nodes, 'leader', 'follower'];
  errors.of(() => {
    const fields = { action: 'do', node: 'nodes', settings: 'with' };
    const { info, settings } = readRequestedAction(recipe.info, nodes, asked, fields);
    const consent = 'Start the experiment with `--force` if you accept that.';
    // A file can come from anybody, so it cannot agree for the user.
    if (!force && settings[forceParameter.key] === true)
      refuse(
        `with.${forceParameter.key}`,
        'With "force", this action can erase your own data.',
        `Remove it: the rows of the clients need none. Or: ${consent}`,
      );
    const isGuarded = hasForce(info) || recipe.canary?.byHand?.replaceCopies.includes(info.id) === true;
    if (!force && info.loses !== undefined && !isGuarded)
      refuse('do', `"${info.id}" loses something: ${info.loses}`, consent);
    recipe.actions.find((one) => one.info.id === info.id)?.check?.({ request, settings });
  }, undefined);
  for (const { field = 'do', message, fix } of errors.all) refuse(field.replace(/^settings\./, 'with.'), message, fix);
}
