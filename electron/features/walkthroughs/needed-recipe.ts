import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import type { LabNeeds } from '../../../shared/walkthrough/walkthrough.ts';
import { findLabRecipe, type Catalogue } from '../../core/recipes/catalogue.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';

/**
 * Finds the recipe that a walkthrough deploys, or undefined if it is unknown. `recipeVersion` is set if the walkthrough
 * names a recipe folder, and selects that version of it. Otherwise the result is the recipe that any new lab with this
 * recipe name gets.
 */
export function findNeededRecipe(
  recipes: Catalogue<Pick<Recipe, 'info' | 'version'>>,
  needs: Pick<LabNeeds, 'recipe' | 'recipeVersion'>,
): RecipeInfo | undefined {
  return (needs.recipeVersion === undefined ? recipes.get(needs.recipe) : findLabRecipe(recipes, needs))?.info;
}
