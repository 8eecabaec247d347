import { addWorkload } from '../../workloads/add-workload.ts';
import type { RecipeFlow } from '../../../../recipes/recipe.ts';
import { balancerFlows } from './balancer.ts';
import { failureFlows } from './failures.ts';
import { nodeFlows } from './nodes.ts';
import { resourceFlows } from './resources.ts';

/** What operators do with such a cluster, with the commands that they would type. In the order of the menus. */
export const pacemakerFlows: readonly RecipeFlow[] = [
  ...resourceFlows,
  ...nodeFlows,
  ...failureFlows,
  ...balancerFlows,
  addWorkload(''),
];
