import { expect, test } from 'vitest';
import { isInSample } from './case-sample.ts';
import { listRecipeCaseIds, listSiblingRecipes, subjectNames } from './subjects.ts';

const allCases = subjectNames.flatMap((recipe) => listRecipeCaseIds(recipe).map((id) => ({ recipe, id })));
const sampleOf = (seed: string) => allCases.filter(({ recipe, id }) => isInSample(recipe, id, seed));
const sample = sampleOf('a seed');

const countRuns = (recipes: readonly string[], pattern: string) =>
  sample.filter(({ recipe, id }) => recipes.includes(recipe) && new RegExp(`^${pattern}$`).test(id)).length;

test('each trouble and each operation of a product runs on exactly one sibling', () => {
  const own = allCases.filter(({ id }) => /^(troubles|data|members)\/|^operations\/(replace|upgrade|data)$/.test(id));
  expect(own.length).toBeGreaterThan(300);
  expect(own.filter(({ recipe, id }) => countRuns(listSiblingRecipes(recipe), id) !== 1)).toEqual([]);
});

test.each(['verdict/.*', 'lab/restart', 'lab/snapshot', 'operations/disk-full', 'operations/power'])(
  '%s runs on one recipe of all',
  (id) => expect(countRuns(subjectNames, id)).toBe(1),
);

test.each(['etcd', 'lxd', 'microovn'])('one way to recover a quorum runs for %s and its sibling', (recipe) => {
  expect(countRuns(listSiblingRecipes(recipe), 'operations/recover-.*')).toBe(1);
});

test('other seeds reach the cases that one seed leaves out', () => {
  const seeds = Array.from({ length: 3000 }, (_, at) => String(at));
  expect(allCases.filter(({ recipe, id }) => !seeds.some((seed) => isInSample(recipe, id, seed)))).toEqual([]);
});
