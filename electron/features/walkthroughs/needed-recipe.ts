import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import type { LabNeeds } from '../../../shared/walkthrough/walkthrough.ts';
import { findLabRecipe, type Catalogue } from '../../core/recipes/catalogue.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';

/**
 * Finds the recipe that a walkthrough deploys. If the walkthrough names a recipe folder, it is that version; otherwise
 * it is the one that any new lab of this recipe gets. Returns undefined if it is unknown.
 */
export function findNeededRecipe(
  recipes: Catalogue<Pick<Recipe, 'info' | 'version'>>,
  needs: Pick<LabNeeds, 'recipe' | 'recipeVersion'>,
): RecipeInfo | undefined {
  return (needs.recipeVersion === undefined ? recipes.get(needs.recipe) : findLabRecipe(recipes, needs))?.info;
}
