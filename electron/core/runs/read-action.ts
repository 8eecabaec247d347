import { LabError } from '../../../shared/errors.ts';
import type { Setting } from '../../../shared/model/request.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { Recipe, RecipeAction } from '../recipes/recipe.ts';
import { validateRequestedAction, type ActionInput } from '../requests/read-actions.ts';

/**
 * Finds the requested action in the recipe, and validates its node and settings. Missing settings get their defaults.
 * @throws LabError 'input/unknown' | 'input/invalid' with fields `actionField`, `node`, `settings.KEY`
 */
export function resolveRecipeAction(
  recipe: Recipe,
  found: FoundResources,
  input: ActionInput,
): {
  readonly action: RecipeAction;
  readonly node: string | null;
  readonly settings: Readonly<Record<string, Setting>>;
} {
  const nodes = found.nodes.map(({ node }) => node);
  const { info, node, settings } = validateRequestedAction(recipe.info, nodes, input);
  const action = recipe.actions.find((one) => one.info.id === info.id);
  if (action === undefined) throw new LabError('internal', `${recipe.info.title} has no plan for ${info.id}.`);
  return { action, node, settings };
}
