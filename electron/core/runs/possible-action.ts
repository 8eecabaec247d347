import { LabError } from '../../../shared/errors.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import type { Parameter, Setting } from '../../../shared/model/request.ts';
import { hasNoCopies, stopsWrites } from '../../../shared/verdict/strip-cell.ts';
import type { ActionRequest } from '../recipes/lab.ts';
import type { RecipeAction } from '../recipes/recipe.ts';
import type { Step } from '../steps/step.ts';
import { withinCuts } from './refuse-cuts.ts';
import { canWrite } from '../../../shared/verdict/can-write.ts';

type Settings = Readonly<Record<string, Setting>>;

/** The steps of an action. @throws LabError 'input/*' if it is not possible now, also because of cut links */
export function planAction(action: RecipeAction, asked: ActionRequest): readonly Step[] {
  const steps = action.plan(asked);
  return action.onlyReads === true ? steps : withinCuts(asked.view, steps, asked.node);
}

/**
 * Whether an action could be started now, and has something to do. Its plan is made for this, and not run, so menus
 * know the same as the action itself. It is possible if the plan works with the default settings, or with one choice or
 * switch changed. Text and numbers are entered by the user later: an error about a setting does not count.
 */
export function isPossible(action: RecipeAction, asked: Omit<ActionRequest, 'settings'>): boolean {
  if (lacksDatabase(action, asked)) return false;
  return settingsToTry(action.info.parameters).some((settings) => {
    try {
      action.check?.({ request: asked.request, settings });
      planAction(action, { ...asked, settings });
      return action.hasNothingToDo?.({ ...asked, settings }) !== true;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return error.field?.startsWith('settings.') === true;
    }
  });
}

/** Whether a menu offers this action now. An action on all nodes runs beside test clients, so writes have to work. */
export function isOffered(action: RecipeAction, asked: Omit<ActionRequest, 'settings'>): boolean {
  const { node, view } = asked;
  if (action.info.on === (node === null ? 'lab' : 'node')) return isPossible(action, asked);
  if (action.info.forAll === undefined || view === null || !canWrite(view, []).can) return false;
  return view.nodes.some(({ name }) => isPossible(action, { ...asked, node: name }));
}

function lacksDatabase({ needs }: RecipeAction, { view }: Pick<ActionRequest, 'view'>): boolean {
  const database = view?.databases.find(({ id }) => id === needs);
  if (database === undefined) return needs !== undefined && view === null;
  const quorum = quorumOf(database);
  // An election ends by itself within seconds.
  return quorum.votes ? stopsWrites(database, quorum) || hasNoCopies(database) : quorum.leaders.length === 0;
}

function settingsToTry(parameters: readonly Parameter[]): readonly Settings[] {
  const defaults: Settings = Object.fromEntries(parameters.map(({ key, default: value }) => [key, value]));
  const others = parameters.flatMap((parameter): readonly Settings[] => {
    if (parameter.type === 'boolean') return [{ [parameter.key]: !parameter.default }];
    return parameter.type === 'choice' ? parameter.choices.map(({ value }) => ({ [parameter.key]: value })) : [];
  });
  return [defaults, ...others.map((other) => ({ ...defaults, ...other }))];
}
