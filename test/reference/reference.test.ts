import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { format } from 'oxfmt';
import { expect, it } from 'vitest';
import { recipeShape } from '../../electron/core/recipe-folders/format/keys.ts';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { quorateRecipes } from '../fakes/quorate-recipes.ts';
import { createNoopProgram } from '../fakes/cli/command-line.ts';
import { commandBlocks } from './commands-blocks.ts';
import { errorRegions } from './exit-codes-blocks.ts';
import { fileRegions } from './files-blocks.ts';
import { inspectBlocks, keyTable, outputBlocks } from './json-blocks.ts';
import { readPublicTypes } from './json-type.ts';
import { formatKeyTables } from './key-tables.ts';
import { sectionBlocks } from './keys.ts';
import { fillRegions, type Regions } from './markdown.ts';
import { scriptRegions } from './recipe-scripts-blocks.ts';
import { recipeBlocks } from './recipes-blocks.ts';
import { experimentSchema, labFileSchema, recipeSchema } from './schemas.ts';
import { troubleBlocks } from './troubles-blocks.ts';
import { warningBlocks } from './warnings-blocks.ts';

const types = readPublicTypes('Outputs', 'Inspection', 'Failure', 'Quorum', 'LabFacts');

const infos = quorateRecipes.values().map(({ info }) => info);

const pages: Readonly<Record<string, () => Regions>> = {
  commands: () => ({ commands: commandBlocks(createNoopProgram()) }),
  'exit-codes': () => errorRegions(types.Failure),
  recipes: () => ({ recipes: recipeBlocks(quorateRecipes.values()) }),
  files: fileRegions,
  'recipe-format': () => ({ keys: sectionBlocks(recipeShape.section) }),
  inspect: () => ({ keys: inspectBlocks(types.Inspection) }),
  json: () => ({ outputs: outputBlocks(types.Outputs, types.Inspection) }),
  warnings: () => ({ codes: warningBlocks(infos) }),
  troubles: () => ({ troubles: quorateRecipes.values().flatMap(troubleBlocks) }),
  conditions: () => ({ quorum: [keyTable(types.Quorum.keys ?? [], () => '')] }),
  'recipe-scripts': scriptRegions,
};

it.each(Object.entries(pages))('docs/reference/%s.md is up to date (run `npm run reference`)', (name, getRegions) => {
  const path = join(packageRoot, 'docs', 'reference', `${name}.md`);
  return expect(fillRegions(readFileSync(path, 'utf8'), getRegions())).toMatchFileSnapshot(path);
});

it('refuses a page that has lost the markers of a region', () => {
  expect(() => fillRegions('# Title\n', { keys: ['text'] })).toThrow('needs [keys]');
});

it('the key tables of the public JSON are up to date (run `npm run reference`)', () =>
  expect(formatKeyTables([types.Outputs, types.LabFacts])).toMatchFileSnapshot(
    join(packageRoot, 'electron', 'core', 'public-json', 'tables.generated.ts'),
  ));

const schemas = { quorate: labFileSchema(infos), experiment: experimentSchema(infos), recipe: recipeSchema };

it.each(Object.entries(schemas))('resources/%s.schema.json is up to date', async (name, schema) => {
  const path = join(packageRoot, `resources/${name}.schema.json`);
  const { code } = await format(path, JSON.stringify(schema), { printWidth: 120 });
  await expect(code).toMatchFileSnapshot(path);
});
