import { join } from 'node:path';
import { thisHost } from '../lib/host.ts';
import { getStateFolder } from '../lib/user-folders.ts';
import { packageRoot } from '../lib/package-root.ts';
import { recipes } from '../products/index.ts';
import { RecipeStore, type RecipeStoreOptions } from '../core/recipe-folders/recipe-store.ts';
import { getResultsFilePath } from '../lib/state/result-lines.ts';

/**
 * Creates the store of all recipes: the built-in ones, the recipe folders shipped with Quorate, and those that the user
 * has added. Nothing is read from disk yet.
 */
export const createRecipeStore = (overrides: Partial<RecipeStoreOptions> = {}): RecipeStore =>
  new RecipeStore({
    builtIn: recipes,
    shippedFolder: join(packageRoot, 'resources', 'recipes'),
    stateFolder: join(getStateFolder(thisHost()), 'recipes'),
    resultsFile: getResultsFilePath(getStateFolder(thisHost())),
    ...overrides,
  });
