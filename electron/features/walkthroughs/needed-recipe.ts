import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import type { LabNeeds } from '../../../shared/walkthrough/walkthrough.ts';
import { knownRecipeOf, type Catalogue } from '../../core/recipes/catalogue.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';

/**
 * The recipe that a walkthrough deploys: the version in the folder that it names, or what a new lab of this name gets.
 */
export function neededRecipe(
  recipes: Catalogue<Pick<Recipe, 'info' | 'version'>>,
  needs: Pick<LabNeeds, 'recipe' | 'recipeVersion'>,
): RecipeInfo | undefined {
  return (needs.recipeVersion === undefined ? recipes.get(needs.recipe) : knownRecipeOf(recipes, needs))?.info;
}
