import { expect, it } from 'vitest';
import { allRecipes } from '../../electron/backend/all-recipes.ts';
import { tasksOf } from '../../electron/features/challenges/choose.ts';
import { subjectOf } from '../../electron/features/challenges/subject.ts';

const recipes = allRecipes({});
const singles = recipes.values().map((recipe) => {
  const { easy, medium } = tasksOf(subjectOf(recipes, recipe)?.troubles ?? []);
  return [recipe.info.kind, [...easy, ...medium].flat()] as const;
});

it('has at least 40 challenges', () => {
  expect(singles.flatMap(([, troubles]) => troubles).length).toBeGreaterThanOrEqual(40);
});

it.each(singles)('%s has some, and the canvas shows none of them', (_, troubles) => {
  expect(troubles).not.toEqual([]);
  expect(troubles.filter(({ stage }) => stage.some((move) => 'act' in move || 'linkTo' in move))).toEqual([]);
});
