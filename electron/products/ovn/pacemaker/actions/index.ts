import { addWorkload } from '../../workloads/add-workload.ts';
import type { RecipeAction } from '../../../../core/recipes/recipe.ts';
import { balancerActions } from './balancer.ts';
import { failureActions } from './failures.ts';
import { nodeActions } from './nodes.ts';
import { resourceActions } from './resources.ts';

/** The actions of the Pacemaker recipe, in menu order. They run the commands that an administrator would type. */
export const pacemakerActions: readonly RecipeAction[] = [
  ...resourceActions,
  ...nodeActions,
  ...failureActions,
  ...balancerActions,
  addWorkload(''),
];
