import { join } from 'node:path';
import { thisHost } from '../lib/host.ts';
import { stateFolder } from '../lib/user-folders.ts';
import { packageRoot } from '../lib/package-root.ts';
import { recipes } from '../products/index.ts';
import { RecipeStore, type RecipeStoreParts } from '../core/recipe-folders/recipe-store.ts';
import { resultsFile } from '../lib/state/result-lines.ts';

/**
 * Creates the store of all recipes: the built-in ones, the recipe folders shipped with Quorate, and those that the user
 * has added. Nothing is read from disk yet.
 */
export const allRecipes = (overrides: Partial<RecipeStoreParts> = {}): RecipeStore =>
  new RecipeStore({
    builtIn: recipes,
    shipped: join(packageRoot, 'resources', 'recipes'),
    state: join(stateFolder(thisHost()), 'recipes'),
    results: resultsFile(stateFolder(thisHost())),
    ...overrides,
  });
