import { restoreChassisAction } from '../../restore-chassis.ts';
import { addWorkloadAction } from '../../workloads/add-workload.ts';
import type { RecipeAction } from '../../../../core/recipes/recipe.ts';
import { balancerActions } from './balancer.ts';
import { pacemakerFailureActions } from './failures.ts';
import { pacemakerNodeActions } from './nodes.ts';
import { pacemakerResourceActions } from './resources.ts';

/** The actions of the Pacemaker recipe, in menu order. They run the commands that an administrator would type. */
export const pacemakerActions: readonly RecipeAction[] = [
  ...pacemakerResourceActions,
  ...pacemakerNodeActions,
  ...pacemakerFailureActions,
  ...balancerActions,
  // OVN's programs have their plain names here, without a prefix.
  addWorkloadAction(''),
  restoreChassisAction(''),
];
