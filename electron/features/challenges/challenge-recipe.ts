import type { RecipeFile } from '../../core/recipe-folders/format/recipe-file.ts';
import type { RecipeStore } from '../../core/recipe-folders/recipe-store.ts';
import { listRecipeTroubles } from '../../core/recipe-folders/troubles.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import type { Trouble } from '../../core/recipes/troubles/trouble.ts';
import { toRecipeUnderTest, type RecipeUnderTest } from '../trials/scripted/recipe-under-test.ts';

/** What a challenge needs of a recipe. */
export interface ChallengeRecipe {
  /** The recipe's test client (canary), in the form that `quorate recipe test` uses. */
  readonly recipeUnderTest: RecipeUnderTest;
  readonly troubles: readonly Trouble[];
  /** The parsed `recipe.yaml` of a recipe folder. Null for a built-in recipe. */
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
  const { info, troubles: builtInSuite } = recipe;
  const isBuiltIn = builtInSuite !== undefined;
  if (isBuiltIn)
    return { recipeUnderTest: toRecipeUnderTest(info, builtInSuite), troubles: builtInSuite.troubles, file: null };
  const file = recipes.getRecipeFile(recipe);
  return file?.canary == null ? null : { recipeUnderTest: file, troubles: listRecipeTroubles(file), file };
}
