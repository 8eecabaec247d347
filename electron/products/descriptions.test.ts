import { expect, it } from 'vitest';
import { recipes } from './index.ts';

const infos = [...recipes.values()].map(({ info }) => info);
const letters = (text: string) => text.toLowerCase().replaceAll(/[^a-z]/g, '');

it('every recipe says what its product is for, in a sentence that fits its card', () => {
  expect(infos.filter(({ purpose = '' }) => !/^.{20,69}\.$/.test(purpose)).map(({ kind }) => kind)).toEqual([]);
});

it('the recipes with programs of our own say so', () => {
  expect(
    infos
      .filter(({ recreated }) => recreated !== undefined)
      .map(({ kind }) => kind)
      .sort(),
  ).toEqual(['microovn', 'openattic']);
});

it('the title of a setting says more than its key', () => {
  const repeating = infos.flatMap(({ kind, parameters }) =>
    parameters.filter(({ key, title }) => letters(key) === letters(title)).map(({ key }) => `${kind}: ${key}`),
  );
  expect(repeating).toEqual([]);
});
