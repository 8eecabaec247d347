import { join } from 'node:path';
import { format } from 'oxfmt';
import { expect, it } from 'vitest';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { quorateRecipes } from '../fakes/quorate-recipes.ts';
import { idleProgram } from '../fakes/cli/command-line.ts';
import { causesPage } from './causes-page.ts';
import { commandsPage } from './commands-page.ts';
import { conditionsPage } from './conditions-page.ts';
import { exitCodesPage } from './exit-codes-page.ts';
import { filesPage } from './files-page.ts';
import { inspectPage, jsonPage } from './json-pages.ts';
import { readPublicTypes } from './json-type.ts';
import { limitsPage } from './limits-page.ts';
import { recipeFormatPage } from './recipe-format-page.ts';
import { recipeScriptsPage } from './recipe-scripts-page.ts';
import { recipesPage } from './recipes-page.ts';
import { refusalsPage } from './refusals-page.ts';
import { experimentSchema, labFileSchema, recipeSchema } from './schemas.ts';
import { troublesPage } from './troubles-page.ts';
import { warningsPage } from './warnings-page.ts';

const types = readPublicTypes('Outputs', 'Inspection', 'Failure', 'Quorum');

const infos = quorateRecipes.values().map(({ info }) => info);

const pages: Readonly<Record<string, () => string>> = {
  commands: () => commandsPage(idleProgram()),
  'exit-codes': () => exitCodesPage(types.Failure),
  recipes: () => recipesPage(quorateRecipes.values()),
  files: filesPage,
  'recipe-format': recipeFormatPage,
  inspect: () => inspectPage(types.Inspection),
  json: () => jsonPage(types.Outputs, types.Inspection),
  warnings: () => warningsPage(infos),
  causes: () => causesPage(infos),
  troubles: () => troublesPage(quorateRecipes.values()),
  refusals: () => refusalsPage(infos),
  limits: limitsPage,
  conditions: () => conditionsPage(types.Quorum),
  'recipe-scripts': recipeScriptsPage,
};

it.each(Object.entries(pages))('docs/reference/%s.md is up to date (`npm run reference` writes it)', (name, write) =>
  expect(write()).toMatchFileSnapshot(`../../docs/reference/${name}.md`),
);

const schemas = { quorate: labFileSchema(infos), experiment: experimentSchema(infos), recipe: recipeSchema };

it.each(Object.entries(schemas))('resources/%s.schema.json is up to date', async (name, schema) => {
  const path = join(packageRoot, `resources/${name}.schema.json`);
  const { code } = await format(path, JSON.stringify(schema), { printWidth: 120 });
  await expect(code).toMatchFileSnapshot(path);
});
