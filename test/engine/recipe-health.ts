import type { FoundResources } from '../../electron/engines/found-resources.ts';
import type { Step, StepOf } from '../../electron/core/steps/step.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import { deriveLabSubnets } from '../../electron/engines/subnets.ts';
import { LabError } from '../../shared/errors.ts';
import type { LabView } from '../../shared/model/lab.ts';

/**
 * Returns why a lab is unhealthy by its recipe's own criteria, or null if it is healthy. The reason is the unmet
 * condition of the last wait step that `finish` would run, or the error with which `finish` would be refused, e.g.
 * because a server does not respond.
 */
export function findUnmetRecipeHealth(recipe: Recipe, found: FoundResources, view: LabView): string | null {
  const roles = recipe.networks(view.request).map(({ role }) => role);
  const subnets = deriveLabSubnets(found, roles);
  if (subnets === null) return `not all networks of ${roles.join(', ')} are there`;
  if (found.nodes.length === 0) return 'no nodes are there';
  let plan: readonly Step[];
  try {
    const otherImages = new Map((recipe.auxiliaryImages ?? []).map((folder) => [folder, 'unused']));
    plan = recipe.planDeploy({ request: view.request, subnets, image: 'unused', otherImages, resources: found, view });
  } catch (error) {
    if (error instanceof LabError) return error.message;
    throw error;
  }
  const health = plan.findLast((step): step is StepOf<'wait'> => step.kind === 'wait');
  if (health === undefined) throw new Error('The plan has no health.');
  return health.unmet(view);
}
