import type { RecipeAction } from '../../../../core/recipes/recipe.ts';
import { excludeTablesAction } from './exclude.ts';
import { promoteBackupAction } from './promote.ts';
import { rejoinAsBackupAction } from './rejoin.ts';
import { demoteAction, repointAction } from './roles.ts';
import { startNorthdAction, startServersAction, syncStatusAction } from './servers.ts';
import { repairSplitAction, restartAloneAction, startActiveAction } from './split.ts';

/** The actions of the active-backup recipe, in the order in which they are shown. */
export const activeBackupActions: readonly RecipeAction[] = [
  promoteBackupAction,
  rejoinAsBackupAction,
  demoteAction,
  repointAction,
  excludeTablesAction,
  restartAloneAction,
  startActiveAction,
  repairSplitAction,
  startServersAction,
  startNorthdAction,
  syncStatusAction,
];
