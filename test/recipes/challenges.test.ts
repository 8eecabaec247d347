import { expect, it } from 'vitest';
import { createRecipeStore } from '../../electron/backend/all-recipes.ts';
import { listChallengeTasks } from '../../electron/features/challenges/choose.ts';
import { findChallengeRecipe } from '../../electron/features/challenges/challenge-recipe.ts';

const recipes = createRecipeStore({});
const singles = recipes.values().map((recipe) => {
  const { easy, medium } = listChallengeTasks(findChallengeRecipe(recipes, recipe)?.troubles ?? []);
  return [recipe.info.kind, [...easy, ...medium].flat()] as const;
});

it('has at least 40 challenges', () => {
  expect(singles.flatMap(([, troubles]) => troubles).length).toBeGreaterThanOrEqual(40);
});

it.each(singles)('%s has some, and the canvas shows none of them', (_, troubles) => {
  expect(troubles).not.toEqual([]);
  expect(troubles.filter(({ stage }) => stage.some((move) => 'act' in move || 'linkTo' in move))).toEqual([]);
});

/** These show Quorate's own repair, because no repair with the product's commands has been confirmed in a lab. */
const withoutModelRepair = new Set(['log-damaged']);

it.each(singles)('%s has a model repair for each, which says why and does not need Quorate', (_, troubles) => {
  const hasModelRepair = ({ challenge }: (typeof troubles)[number]) =>
    challenge?.solution?.every(({ why, run }) => why.endsWith('.') && !/\bquorate /.test(run)) === true;
  const lacking = troubles.filter((trouble) => !hasModelRepair(trouble)).map(({ name }) => name);
  expect(lacking.filter((name) => !withoutModelRepair.has(name))).toEqual([]);
});
