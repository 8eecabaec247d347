import { join } from 'node:path';
import { createRecipeStore } from '../../electron/backend/all-recipes.ts';

/** The built-in and shipped recipes, without those that the user of this machine has added. */
export const recipeNames = [
  ...createRecipeStore({ stateFolder: join(import.meta.dirname, '..', 'output', 'no-recipes') }).keys(),
];
