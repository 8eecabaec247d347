import { LabError } from '../../../shared/errors.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { Parameter, Setting } from '../../../shared/model/request.ts';
import { hasNoReplicas, stopsWrites } from '../../../shared/verdict/strip-cell.ts';
import type { ActionRequest } from '../recipes/lab.ts';
import type { RecipeAction } from '../recipes/recipe.ts';
import type { Step } from '../steps/step.ts';
import { checkStepsAgainstCuts } from './refuse-cuts.ts';
import { canWrite } from '../../../shared/verdict/can-write.ts';

type Settings = Readonly<Record<string, Setting>>;

/**
 * Plans the steps of a recipe action.
 * @throws LabError 'input/*' if the action is not possible now, which includes being blocked by cut links
 */
export function planAction(action: RecipeAction, actionRequest: ActionRequest): readonly Step[] {
  const steps = action.plan(actionRequest);
  return action.isReadOnly === true ? steps : checkStepsAgainstCuts(actionRequest.view, steps, actionRequest.node);
}

/**
 * Whether an action could be started now and would have something to do. To find out, the action is planned but not
 * run, so that menus apply the same rules as the action itself.
 *
 * The action counts as possible if planning succeeds with the default settings, or with a single choice or switch
 * changed. It also counts as possible if planning only fails because of a setting, since the user enters text and
 * numbers later.
 */
export function isActionPossible(action: RecipeAction, actionRequest: Omit<ActionRequest, 'settings'>): boolean {
  if (isRequiredDatabaseUnavailable(action, actionRequest)) return false;
  return listSettingsToTry(action.info.parameters).some((settings) => {
    try {
      action.check?.({ request: actionRequest.request, settings });
      planAction(action, { ...actionRequest, settings });
      return action.hasNothingToDo?.({ ...actionRequest, settings }) !== true;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      const isCausedBySetting = error.field?.startsWith('settings.') === true;
      return isCausedBySetting;
    }
  });
}

/**
 * Whether a menu should offer this action now. An action is meant either for the lab or for one node, and is normally
 * offered only in that menu.
 *
 * A node action with `forAll` can also be started without a node, and so appears in the lab's menu too, if it is
 * possible on some node. It then runs alongside test clients, so the lab must accept writes.
 */
export function isActionOffered(action: RecipeAction, actionRequest: Omit<ActionRequest, 'settings'>): boolean {
  const { node, view } = actionRequest;
  const requestedScope = node === null ? 'lab' : 'node';
  if (action.info.on === requestedScope) return isActionPossible(action, actionRequest);
  const canStartWithoutNode = action.info.forAll !== undefined;
  if (!canStartWithoutNode || view === null || !canWrite(view, /* lostNodes */ []).canWrite) return false;
  return view.nodes.some(({ name }) => isActionPossible(action, { ...actionRequest, node: name }));
}

/**
 * Whether the database that the action needs is unavailable, so that the action's commands would fail or hang.
 * - If the lab could not be observed (`view` is null), any needed database counts as unavailable.
 * - A database with elections is unavailable if a lost quorum stops its writes, or if it has no replicas yet. A missing
 *   leader does not count, since an election ends by itself within seconds.
 * - A database without elections is unavailable if it has no primary.
 */
function isRequiredDatabaseUnavailable(
  { requiredDatabaseId }: RecipeAction,
  { view }: Pick<ActionRequest, 'view'>,
): boolean {
  if (view === null) return requiredDatabaseId !== undefined;
  const database = view.databases.find(({ id }) => id === requiredDatabaseId);
  if (database === undefined) return false;
  const quorum = getQuorum(database);
  const hasElections = quorum.votes;
  return hasElections ? stopsWrites(database, quorum) || hasNoReplicas(database) : quorum.leaders.length === 0;
}

/** Lists the default settings, and each variation of them in which one switch or choice is changed. */
function listSettingsToTry(parameters: readonly Parameter[]): readonly Settings[] {
  const defaults: Settings = Object.fromEntries(parameters.map(({ key, default: value }) => [key, value]));
  const variations = parameters.flatMap((parameter): readonly Settings[] => {
    if (parameter.type === 'boolean') return [{ [parameter.key]: !parameter.default }];
    return parameter.type === 'choice' ? parameter.choices.map(({ value }) => ({ [parameter.key]: value })) : [];
  });
  return [defaults, ...variations.map((variation) => ({ ...defaults, ...variation }))];
}
