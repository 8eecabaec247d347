import { isOwn } from '../../shared/model/recipe-folder.ts';
import { listingGroups } from '../../shared/model/recipe.ts';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import { words } from '../lib/words.ts';
import { matches } from './matches.ts';

/** A column of recipes. */
export interface RecipeGroup {
  readonly id: keyof typeof words.home.groups;
  readonly recipes: readonly RecipeCard[];
}

/** The recipes that match a filter, in their groups. The user's own come last, and empty groups are left out. */
export function recipeGroups(recipes: readonly RecipeCard[], filter: string): readonly RecipeGroup[] {
  const groupOf = (recipe: RecipeCard) => (isOwn(recipe) ? 'own' : (recipe.listing?.group ?? 'databases'));
  const found = recipes.filter((one) => matches(filter, [one.kind, one.title, lineOf(one), one.purpose, one.summary]));
  return [...listingGroups, 'own' as const]
    .map((id) => ({ id, recipes: found.filter((recipe) => groupOf(recipe) === id) }))
    .filter((group) => group.recipes.length > 0);
}

/** What its row says below the title. */
export const lineOf = (recipe: RecipeCard): string =>
  (isOwn(recipe) ? undefined : recipe.listing?.line) ?? recipe.purpose ?? recipe.summary;
