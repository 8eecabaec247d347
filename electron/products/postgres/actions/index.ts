import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { promoteAction } from './promote.ts';
import { rejoinAction } from './rejoin.ts';
import { replayAction, startServerAction } from './servers.ts';
import { synchronousAction } from './synchronous.ts';

/** The actions of the PostgreSQL recipe, in the order in which menus show them. */
export const postgresActions: readonly RecipeAction[] = [
  promoteAction,
  rejoinAction,
  synchronousAction,
  replayAction,
  startServerAction,
];
