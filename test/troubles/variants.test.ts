import { expect, it } from 'vitest';
import { getRecipeSubject, subjectNames } from './subjects.ts';

it.for(subjectNames)('%s has healthy variants, each with a check that it is still in place', (name) => {
  const { file, recipe } = getRecipeSubject(name);
  const variants = (file ?? recipe.troubles)?.variants ?? [];
  expect(variants).not.toEqual([]);
  expect(variants.filter(({ check }) => check == null).map((variant) => variant.name)).toEqual([]);
});
