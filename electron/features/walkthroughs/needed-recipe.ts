import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import type { LabNeeds } from '../../../shared/walkthrough/walkthrough.ts';
import { findLabRecipe, type Catalogue } from '../../core/recipes/catalogue.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';

/**
 * Finds the recipe that a walkthrough deploys, or undefined if it is unknown. A walkthrough that names a recipe folder
 * gets the version that it specifies. Any other gets the same recipe as a new lab would.
 */
export function findNeededRecipe(
  recipes: Catalogue<Pick<Recipe, 'info' | 'version'>>,
  needs: Pick<LabNeeds, 'recipe' | 'recipeVersion'>,
): RecipeInfo | undefined {
  const namesRecipeFolder = needs.recipeVersion !== undefined;
  const recipe = namesRecipeFolder ? findLabRecipe(recipes, needs) : recipes.get(needs.recipe);
  return recipe?.info;
}
