import { memberActions } from '../../../../shared/model/member-actions.ts';
import type { ValidationFindings } from '../../../lib/files/shape/findings.ts';
import { startServicesId, type FileAction, type RecipeFile } from './recipe-file.ts';
import { sanitiseInput } from '../../../../shared/text/printable.ts';
import type { YamlPath } from '../../../lib/files/shape/tree.ts';
import { checkSteps } from './check-steps.ts';
import { checkSettingNames } from './check-variable-names.ts';
import { createReferenceChecker } from './references.ts';

/** The ids of the actions that Quorate adds to every recipe. */
const reservedActionIds = [memberActions.add.id, memberActions.remove.id, startServicesId];

/** Checks one action: its id, settings and steps, and that its other keys fit together. */
export function checkAction(action: FileAction, recipe: RecipeFile, findings: ValidationFindings): void {
  const { id, settings } = action;
  const pathOf = (...keys: YamlPath) => ['actions', id, ...keys];
  if (reservedActionIds.includes(id))
    findings.refuse(pathOf(), [`Quorate adds the action "${id}" itself.`, 'Choose another id.']);
  checkSettingNames(settings, pathOf('settings'), findings, recipe.settings);
  checkSteps(action.steps, pathOf('steps'), [...recipe.settings, ...settings], recipe, findings);
  const checkReference = createReferenceChecker(recipe, findings);
  checkReference(pathOf('needs'), action.needs, 'database');
  const isLabAction = action.on === 'lab' && findings.isValueValid(pathOf('on'));
  if (isLabAction) refuseNodeOnlyKeys(action, findings);
  checkRepairs(action, recipe, findings);
  checkOnlyReads(action, findings);
}

/** Reports the keys that make no sense for an action on the whole lab, because they are about the action's node. */
function refuseNodeOnlyKeys(action: FileAction, findings: ValidationFindings): void {
  const pathOf = (key: string) => ['actions', action.id, key];
  for (const key of ['whichNode', 'repairs'] as const)
    if (action[key] !== null)
      findings.refuse(pathOf(key), [`\`${key}\` is only for actions on a node.`, 'Remove it, or write `on: node`.']);
  // These effects are `promotes node` and `replaces node`.
  const isEffectOnNode = action.effect?.endsWith(' node') === true;
  if (isEffectOnNode)
    findings.refuse(pathOf('effect'), [`\`${action.effect}\` is only for actions on a node.`, 'Write `on: node`.']);
}

/**
 * Checks `repairs`, the problem for which Quorate offers the action as a remedy, e.g. `quorum` for a lost quorum. The
 * recipe must be able to have that problem, and must have only one action for it.
 */
function checkRepairs(action: FileAction, recipe: RecipeFile, findings: ValidationFindings): void {
  const { id, repairs } = action;
  const path = ['actions', id, 'repairs'];
  if (repairs === 'quorum' && lacksQuorumDatabase(recipe, findings))
    findings.refuse(path, ['The recipe has no database with a quorum.', 'Remove it.']);
  const firstWithSameRepair = recipe.actions.find((other) => other.repairs === repairs);
  if (repairs !== null && firstWithSameRepair !== action)
    findings.refuse(path, [
      `The action "${sanitiseInput(firstWithSameRepair?.id ?? '')}" is this repair already.`,
      'Remove one of them.',
    ]);
}

/** Whether the recipe is known to have no database with a quorum. */
export const lacksQuorumDatabase = ({ databases }: RecipeFile, findings: ValidationFindings): boolean =>
  databases.every(({ kind }) => kind === 'primary') && findings.isValueValid(['databases']);

/** Checks that an action with `onlyReads` neither changes replicas (`effect`) nor erases data (`loses`). */
function checkOnlyReads(action: FileAction, findings: ValidationFindings): void {
  const pathOf = (key: string) => ['actions', action.id, key];
  if (action.onlyReads && (action.effect ?? 'none') !== 'none')
    findings.refuse(pathOf('onlyReads'), [
      'An action with this `effect` does not only read.',
      'Remove one of the two keys.',
    ]);
  if (action.onlyReads && action.loses !== null)
    findings.refuse(pathOf('onlyReads'), [
      'An action that `loses` data does not only read.',
      'Remove one of the two keys.',
    ]);
}
