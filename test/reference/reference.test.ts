import { expect, it } from 'vitest';
import { quorateRecipes } from '../fakes/quorate-recipes.ts';
import { idleProgram } from '../fakes/cli/command-line.ts';
import { commandsPage } from './commands-page.ts';
import { exitCodesPage } from './exit-codes-page.ts';
import { inspectPage } from './inspect-page.ts';
import { readJsonTypes } from './json-type.ts';
import { recipeFormatPage } from './recipe-format-page.ts';
import { recipesPage } from './recipes-page.ts';
import { warningsPage } from './warnings-page.ts';

const types = readJsonTypes({ Inspection: 'electron/cli/labs/inspection.ts', WireError: 'shared/errors.ts' });

const infos = quorateRecipes.values().map(({ info }) => info);

const pages: Readonly<Record<string, () => string>> = {
  commands: () => commandsPage(idleProgram()),
  'exit-codes': () => exitCodesPage(types.WireError),
  recipes: () => recipesPage(infos),
  'recipe-format': recipeFormatPage,
  inspect: () => inspectPage(types.Inspection),
  warnings: () => warningsPage(infos),
};

it.each(Object.entries(pages))('docs/reference/%s.md is up to date (`npm run reference` writes it)', (name, write) =>
  expect(write()).toMatchFileSnapshot(`../../docs/reference/${name}.md`),
);
