import { expect, it } from 'vitest';
import type { ChallengeTask } from './choose.ts';
import { chooseNextChallenge, countChallenges, type RecipeChallenges } from './progress.ts';

const toTasks = (...names: string[]) => names.map((name) => [{ name }] as unknown as ChallengeTask);
const createRecipe = (recipe: string, solved: string[]): RecipeChallenges => ({
  recipe,
  title: recipe,
  tasks: { easy: toTasks('a'), medium: toTasks('b', 'c', 'd'), hard: toTasks('e') },
  solvedTaskKeys: new Set(solved),
});
const ended = { recipe: 'two', level: 'medium', seed: 3, setUp: { troubles: [{ cause: { name: 'b' } }] } } as never;
const all = ['a', 'b', 'c', 'd', 'e'];

it.each([
  [['c'], [], { recipe: 'two', level: 'medium', seed: 5 }],
  [['c', 'd'], [], { recipe: 'two', level: 'hard' }],
  [['c', 'd', 'e'], [], { recipe: 'two', level: 'easy' }],
  [all, ['a'], { recipe: 'one', level: 'medium' }],
])('suggests an unsolved challenge after %j and %j', (solvedInSame, solvedInOther, expected) => {
  const recipes = [createRecipe('one', solvedInOther), createRecipe('two', solvedInSame)];
  expect(chooseNextChallenge(ended, recipes)).toMatchObject(expected);
});

it('suggests nothing if all are solved', () => {
  expect(chooseNextChallenge(ended, [createRecipe('one', all), createRecipe('two', all)])).toBeNull();
});

it('counts only solved challenges that still exist', () => {
  expect(countChallenges(createRecipe('one', ['c', 'gone'])).solved).toEqual({ easy: 0, medium: 1, hard: 0 });
});
