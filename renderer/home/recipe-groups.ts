import { isUserRecipe } from '../../shared/model/recipe-folder.ts';
import { listingGroups } from '../../shared/model/recipe.ts';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import { words } from '../lib/words.ts';
import { matchesFilter } from './matches.ts';

/** A column of recipes on the home page. */
export interface RecipeGroup {
  readonly id: keyof typeof words.home.recipeGroups;
  readonly recipes: readonly RecipeCard[];
}

/**
 * Groups the recipes that match a filter into columns. The user's own recipes come last, and empty groups are left out.
 */
export function groupRecipes(recipes: readonly RecipeCard[], filter: string): readonly RecipeGroup[] {
  const getGroupId = (recipe: RecipeCard) => (isUserRecipe(recipe) ? 'own' : (recipe.listing?.group ?? 'databases'));
  const matching = recipes.filter((recipe) =>
    matchesFilter(filter, [recipe.kind, recipe.title, getRecipeTagline(recipe), recipe.purpose, recipe.summary]),
  );
  return [...listingGroups, 'own' as const]
    .map((id) => ({ id, recipes: matching.filter((recipe) => getGroupId(recipe) === id) }))
    .filter((group) => group.recipes.length > 0);
}

/** Returns the one-line description that a recipe's row shows below its title. */
export const getRecipeTagline = (recipe: RecipeCard): string => {
  const builtInTagline = isUserRecipe(recipe) ? undefined : recipe.listing?.line;
  return builtInTagline ?? recipe.purpose ?? recipe.summary;
};
