import type { RecipeFlow } from '../../../recipes/recipe.ts';
import { promoteFlow } from './promote.ts';
import { rejoinFlow } from './rejoin.ts';
import { replayFlow, startServerFlow } from './servers.ts';
import { synchronousFlow } from './synchronous.ts';

/** In the order shown. */
export const flows: readonly RecipeFlow[] = [promoteFlow, rejoinFlow, synchronousFlow, replayFlow, startServerFlow];
