import type { RecipeFile } from '../../core/recipe-folders/format/recipe-file.ts';
import type { RecipeStore } from '../../core/recipe-folders/recipe-store.ts';
import { listRecipeTroubles } from '../../core/recipe-folders/troubles.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import type { Trouble } from '../../core/recipes/troubles/trouble.ts';
import { toRecipeUnderTest, type RecipeUnderTest } from '../trials/scripted/recipe-under-test.ts';

/**
 * What a challenge needs of a recipe: its troubles, and its test client in the form that `quorate recipe test` uses.
 */
export interface ChallengeRecipe {
  readonly recipeUnderTest: RecipeUnderTest;
  readonly troubles: readonly Trouble[];
  /** The recipe folder's file. Null for a built-in recipe. */
  readonly file: RecipeFile | null;
}

/**
 * Returns a recipe's troubles and test client for challenges. Returns null if the recipe has no test client, since a
 * repair could then not be judged.
 */
export function findChallengeRecipe(
  recipes: Pick<RecipeStore, 'getRecipeFile'>,
  recipe: Recipe,
): ChallengeRecipe | null {
  const { info, troubles } = recipe;
  // Only a built-in recipe has the key `troubles`. Those of a recipe folder come from its file.
  if (troubles !== undefined)
    return { recipeUnderTest: toRecipeUnderTest(info, troubles), troubles: troubles.troubles, file: null };
  const file = recipes.getRecipeFile(recipe);
  return file?.canary == null ? null : { recipeUnderTest: file, troubles: listRecipeTroubles(file), file };
}
