import { addWorkload } from '../../workloads/add-workload.ts';
import type { RecipeAction } from '../../../../core/recipes/recipe.ts';
import { balancerActions } from './balancer.ts';
import { failureActions } from './failures.ts';
import { nodeActions } from './nodes.ts';
import { resourceActions } from './resources.ts';

/** What operators do with such a cluster, with the commands that they would type. In the order of the menus. */
export const pacemakerActions: readonly RecipeAction[] = [
  ...resourceActions,
  ...nodeActions,
  ...failureActions,
  ...balancerActions,
  addWorkload(''),
];
