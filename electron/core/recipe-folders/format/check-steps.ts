import type { Parameter } from '../../../../shared/model/request.ts';
import type { FindingText, ValidationFindings } from '../../../lib/files/shape/findings.ts';
import { getMainDatabase, type FileStep, type RecipeFile } from './recipe-file.ts';
import type { YamlPath } from '../../../lib/files/shape/tree.ts';
import { checkVariableName } from './check-variable-names.ts';

/**
 * For the lists of steps that restrict where a step can run: the allowed values of `on`, and the reason. `prepare` runs
 * before a node is a member, `bootstrap` on the nodes that create the cluster (its founders), and `forget` after a node
 * is lost.
 */
const allowedOnByStepList: Readonly<
  Record<string, readonly [allowedValues: readonly FileStep['on'][], reason: string]>
> = {
  prepare: [['node'], 'there may be no cluster yet'],
  bootstrap: [['node', 'peer', 'leader'], 'each step runs on all founders anyway'],
  forget: [['peer', 'leader', 'others', 'all'], 'the node is gone by then'],
};

/**
 * Checks these keys of each step in a list: `on` (the nodes that it runs on), `check` (whether it is a precondition)
 * and `save` (the variable that gets its output).
 * @param settings the settings that the steps get as variables, whose names `save` must not reuse
 */
export function checkSteps(
  steps: readonly FileStep[],
  path: YamlPath,
  settings: readonly Parameter[],
  recipe: RecipeFile,
  findings: ValidationFindings,
): void {
  const [allowedValues, reason] = allowedOnByStepList[path.join('.')] ?? [];
  const mainDatabase = recipe.databases.length === 0 ? null : getMainDatabase(recipe);
  for (const [index, { on, save }] of steps.entries()) {
    const pathOf = (key: string) => [...path, index, key];
    if (allowedValues?.includes(on) === false)
      findings.refuse(pathOf('on'), [
        `A step of \`${path[0]}\` cannot run \`on: ${on}\`: ${reason}.`,
        `Use ${allowedValues.map((value) => `\`on: ${value}\``).join(' or ')}.`,
      ]);
    else if (on === 'leader' && mainDatabase?.leaderless === true)
      findings.refuse(pathOf('on'), [`The database "${mainDatabase.id}" has no leader.`, 'Use `on: peer`.']);
    const preconditionError = findPreconditionError(steps, index, path);
    if (preconditionError !== null) findings.refuse(pathOf('check'), preconditionError);
    if (save === null) continue;
    checkVariableName(save, pathOf('save'), settings, findings);
    if (on === 'others' || on === 'all')
      findings.refuse(pathOf('save'), [
        'This step runs on several nodes, so it has no single output.',
        'Use `on: peer`.',
      ]);
  }
}

/**
 * Returns why a step cannot be a precondition, or null if it can be or is none. A precondition is a step with
 * `check: true`, which the messages call a check. It changes nothing, and runs before any node is created or changed.
 */
function findPreconditionError(steps: readonly FileStep[], index: number, [listKey]: YamlPath): FindingText | null {
  const step = steps[index];
  if (step?.check !== true) return null;
  if (listKey !== 'join' && listKey !== 'recoverQuorum' && listKey !== 'upgrade')
    return ['Only `join`, `recoverQuorum` and `upgrade` can have checks.', 'Remove it.'];
  if (steps[index - 1]?.check === false) return ['A check runs before all other steps.', 'Move it to the top.'];
  if (steps.every(({ check }) => check)) return ['This list only has checks.', 'Add the steps that do the work.'];
  if (step.save !== null) return ['A check cannot save a value.', 'Save it in another step.'];
  if (listKey === 'join' && (step.on === 'node' || step.on === 'all'))
    return ['The new node does not exist yet when a check runs.', 'Use `on: peer`, `on: leader` or `on: others`.'];
  return null;
}
