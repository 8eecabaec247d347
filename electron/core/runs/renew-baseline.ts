import { upgradeId } from '../../../shared/model/recipe.ts';
import type { ActionRequest } from '../recipes/lab.ts';
import type { RecipeAction } from '../recipes/recipe.ts';
import type { Step } from '../steps/step.ts';
import type { RunsDeps } from './deps.ts';
import type { LabWithRecipe } from './read-lab.ts';

/**
 * Appends a step to the upgrade of a node that records its baseline again, because the new version brings other files.
 * It is a step rather than a hook of the run, because lab files and experiments also upgrade nodes.
 */
export function withBaselineRenewal(
  { engine, recordBaselines }: RunsDeps,
  action: RecipeAction,
  { node, request, recipe }: LabWithRecipe & Pick<ActionRequest, 'node'>,
  steps: readonly Step[],
): readonly Step[] {
  if (action.info.id !== upgradeId || node === null || recordBaselines === undefined) return steps;
  const step: Step = {
    kind: 'work',
    id: `baseline:${node}`,
    title: `Record the files of ${node}, to show later changes`,
    timeout: 60_000,
    commandLines: [],
    run: () => recordBaselines(engine, request.name, recipe, node),
  };
  return [...steps, step];
}
