import type { RecipeFlow } from '../../../../recipes/recipe.ts';
import { excludeFlow } from './exclude.ts';
import { promoteFlow } from './promote.ts';
import { demoteFlow, repointFlow } from './roles.ts';
import { startNorthdFlow, startServersFlow, statusFlow } from './servers.ts';
import { repairSplitFlow, restartAloneFlow, startActiveFlow } from './split.ts';

/** In the order shown. */
export const flows: readonly RecipeFlow[] = [
  promoteFlow,
  demoteFlow,
  repointFlow,
  excludeFlow,
  restartAloneFlow,
  startActiveFlow,
  repairSplitFlow,
  startServersFlow,
  startNorthdFlow,
  statusFlow,
];
