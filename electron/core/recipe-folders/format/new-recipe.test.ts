import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { checkRecipeFile } from './check-recipe-file.ts';
import { writeNewRecipe } from './new-recipe.ts';

let parent = '';
beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'quorate-new-'));
});
afterEach(() => rm(parent, { recursive: true }));

it.each(['mine', 'null'])('writes a valid recipe with the name %s, which refers to the schema', async (name) => {
  const { folder } = await writeNewRecipe(join(parent, 'deep', name), []);
  const text = await readFile(join(folder, 'recipe.yaml'), 'utf8');
  expect(checkRecipeFile(text)).toMatchObject({ recipe: { name }, warnings: [] });
  expect(existsSync(join(folder, /\$schema=(.*)/.exec(text)?.[1] ?? 'none'))).toBe(true);
  expect(await readFile(join(folder, 'Dockerfile'), 'utf8')).toMatch(/^FROM quorate\/node$/m);
});

it.each(['recipe.yaml', 'recipe.yml', 'Dockerfile'])('writes nothing into a folder with a %s', async (file) => {
  const folder = join(parent, 'mine');
  await mkdir(folder);
  await writeFile(join(folder, file), 'my work');
  await expect(writeNewRecipe(folder, [])).rejects.toThrow(`${file} exists already. Nothing was written.`);
  expect([await readdir(folder), await readFile(join(folder, file), 'utf8')]).toEqual([[file], 'my work']);
});

it.each([
  ['My_Store', 'Use my-store'],
  ['taken', 'Use my-taken'],
  ['9', 'Use at most 24 lower-case letters, digits and `-`, with a letter first and no `-` last.'],
])('refuses the name %s, and creates no folder', async (name, fix) => {
  await expect(writeNewRecipe(join(parent, name), ['taken'])).rejects.toMatchObject({ code: 'input/invalid', fix });
  expect(await readdir(parent)).toEqual([]);
});

it('says that a file is in the way', async () => {
  await writeFile(join(parent, 'mine'), '');
  await expect(writeNewRecipe(join(parent, 'mine'), [])).rejects.toThrow('a file has this name');
});
