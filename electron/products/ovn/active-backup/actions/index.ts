import type { RecipeAction } from '../../../../core/recipes/recipe.ts';
import { excludeAction } from './exclude.ts';
import { promoteAction } from './promote.ts';
import { rejoinAction } from './rejoin.ts';
import { demoteAction, repointAction } from './roles.ts';
import { startNorthdAction, startServersAction, statusAction } from './servers.ts';
import { repairSplitAction, restartAloneAction, startActiveAction } from './split.ts';

/** The actions of the active-backup recipe, in the order in which they are shown. */
export const actions: readonly RecipeAction[] = [
  promoteAction,
  rejoinAction,
  demoteAction,
  repointAction,
  excludeAction,
  restartAloneAction,
  startActiveAction,
  repairSplitAction,
  startServersAction,
  startNorthdAction,
  statusAction,
];
