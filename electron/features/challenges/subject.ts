import type { RecipeFile } from '../../core/recipe-folders/format/recipe-file.ts';
import type { RecipeStore } from '../../core/recipe-folders/recipe-store.ts';
import { troublesOf } from '../../core/recipe-folders/troubles.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import type { Trouble } from '../../core/recipes/troubles/trouble.ts';
import { testedOf, type Tested } from '../trials/scripted/tested.ts';

/**
 * What a challenge needs of a recipe: its troubles, and its test client in the form that `quorate recipe test` uses.
 */
export interface Subject {
  readonly tested: Tested;
  readonly troubles: readonly Trouble[];
  /** The recipe folder's file. Null for a built-in recipe. */
  readonly file: RecipeFile | null;
}

/**
 * Returns a recipe's troubles and test client for challenges. Null if it has no test client, with which a repair could
 * be judged.
 */
export function subjectOf(recipes: Pick<RecipeStore, 'fileOf'>, recipe: Recipe): Subject | null {
  const { info, troubles } = recipe;
  if (troubles !== undefined) return { tested: testedOf(info, troubles), troubles: troubles.troubles, file: null };
  const file = recipes.fileOf(recipe);
  return file?.canary == null ? null : { tested: file, troubles: troublesOf(file), file };
}
