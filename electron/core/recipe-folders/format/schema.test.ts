import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { recipeText } from '../../../../test/fakes/recipe-text.ts';
import { packageRoot } from '../../../lib/package-root.ts';
import { checkRecipeFile } from './check-recipe-file.ts';
import { recipeSchema } from '../../../../test/reference/schemas.ts';

const validate = new Ajv2020({ allErrors: true, allowUnionTypes: true }).compile(recipeSchema);
const errorsIn = (text: string) => (validate(parse(text, { merge: true })) ? [] : (validate.errors ?? []));

const recipesIn = (folder: string) =>
  existsSync(join(packageRoot, folder))
    ? readdirSync(join(packageRoot, folder)).map((name) => `${folder}/${name}`)
    : [];
const folders = [
  'resources/recipe-template',
  ...recipesIn('resources/recipes'),
  ...recipesIn('resources/recipe-examples'),
];

it.each(folders)('%s fits the schema, and has neither mistakes nor warnings', (folder) => {
  const text = readFileSync(join(packageRoot, folder, 'recipe.yaml'), 'utf8');
  expect(errorsIn(text)).toEqual([]);
  expect(checkRecipeFile(text)).toMatchObject({ problems: [], warnings: [] });
});

it.each([
  'sumary: A',
  'name: My_Recipe',
  'nodes: 10',
  'join: [{ title: A }]',
  'join: [{ title: A, run: a, on: leeder }]',
  'needs: { everything: why }',
  'databases: {}',
])('the schema refuses %j, as Quorate does', (lines) => {
  expect(errorsIn(recipeText(lines))).not.toEqual([]);
  expect(checkRecipeFile(recipeText(lines)).recipe).toBeNull();
});
