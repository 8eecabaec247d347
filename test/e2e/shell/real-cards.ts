import { recipes } from '../../../electron/recipes/index.ts';
import type { RecipeCard } from '../../../shared/rpc.ts';
import type { WalkthroughCard } from '../../../shared/walkthrough.ts';
import { firstLab } from '../lab/walkthrough.ts';

/** The shipped recipes, as Home gets them. */
export const realRecipes: readonly RecipeCard[] = [...recipes.values()].map(({ info, canary }) => ({
  ...info,
  ...(canary === undefined ? {} : { drills: { database: canary.database } }),
  image: 'ready',
}));

/** The card of the first walkthrough, before it was started. */
export function firstCard(): WalkthroughCard {
  const walkthrough = firstLab();
  if (walkthrough === null) throw new Error('The first walkthrough cannot be read.');
  const { title, summary, minutes, needs, steps } = walkthrough;
  const recipeTitle = recipes.get(needs.recipe)?.info.title ?? '';
  const titles = steps.map((step) => step.title);
  return {
    name: 'first-lab',
    title,
    summary,
    minutes,
    needs,
    recipeTitle,
    steps: titles,
    shipped: true,
    progress: null,
  };
}
