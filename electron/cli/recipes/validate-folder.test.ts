import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createFolderWithFiles, UserRecipeFixture } from '../../../test/fakes/own-recipes.ts';
import { recipeText } from '../../../test/fakes/recipe-text.ts';

const Dockerfile = 'FROM quorate/node\n';
const quorate = (...words: readonly string[]) => new UserRecipeFixture().quorate(...words);

it.each(['', 'recipe.yaml', 'Dockerfile'])('prints the mistakes of all files for the path FOLDER/%s', async (file) => {
  const text = recipeText('sumary: A\njoin: [{ title: A, run: echo $NODE }]');
  const folder = createFolderWithFiles({ 'recipe.yaml': text, Dockerfile: `${Dockerfile}VOLUME /data\n` });
  const { code, stdout } = await quorate('validate', join(folder, file));
  expect(stdout.replaceAll(folder, '.').split('\n')).toEqual([
    './recipe.yaml:1:1: "sumary" is not a key of a recipe. Did you mean "summary"?',
    './recipe.yaml:2:30: warning: Quorate does not set `$NODE`. Did you mean `$node`?',
    expect.stringMatching(/^\.\/Dockerfile:2:1: .*VOLUME/),
    '',
  ]);
  expect(code).toBe(2);
});

it('accepts a new recipe after Windows has saved it as recipe.yml in UTF-16, and builds nothing', async () => {
  const own = new UserRecipeFixture();
  const folder = join(createFolderWithFiles({}), 'mine');
  expect(await own.quorate('recipe', 'new', folder)).toMatchObject({ code: 0, error: null });
  for (const path of ['recipe.yaml', 'Dockerfile'].map((file) => join(folder, file)))
    writeFileSync(path, `\ufeff${readFileSync(path, 'utf8').replaceAll('\n', '\r\n')}`, 'utf16le');
  renameSync(join(folder, 'recipe.yaml'), join(folder, 'recipe.yml'));
  const { code, stdout } = await own.quorate('validate', join(folder, 'recipe.yml'), '--json');
  expect([code, JSON.parse(stdout)]).toEqual([
    0,
    { file: folder, kind: 'recipe', problems: [], warnings: [], notes: [] },
  ]);
  expect(own.images()).toEqual([]);
});

it('says what to do with a recipe in a file of another name', async () => {
  const folder = createFolderWithFiles({ 'mine.yaml': recipeText('services: { db: { run: a } }') });
  const { code, stdout } = await quorate('validate', join(folder, 'mine.yaml'));
  expect([code, stdout]).toEqual([2, expect.stringContaining('There it must be called `recipe.yaml`')]);
});

it('writes no recipe with the name of one that is part of Quorate', async () => {
  const { error } = await quorate('recipe', 'new', join(createFolderWithFiles({}), 'etcd'));
  expect(error).toMatchObject({ code: 'input/invalid', fix: 'Use my-etcd' });
});
