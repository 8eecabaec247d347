import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { readRecipeFile } from '../../electron/core/recipe-folders/format/read-recipe-file.ts';
import type { RecipeFile } from '../../electron/core/recipe-folders/format/recipe-file.ts';
import { troublesOf } from '../../electron/core/recipe-folders/troubles.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import type { Trouble } from '../../electron/core/recipes/troubles/trouble.ts';
import { code, page, table } from './markdown.ts';

function shippedFile(name: string): RecipeFile {
  const { recipe } = readRecipeFile(readFileSync(join(packageRoot, 'resources/recipes', name, 'recipe.yaml'), 'utf8'));
  if (recipe === null) throw new Error(`The recipe ${name} cannot be read.`);
  return recipe;
}

/** Those of a built-in or shipped recipe. */
export const troublesIn = ({ info, troubles }: Recipe): readonly Trouble[] =>
  troubles?.troubles ?? troublesOf(shippedFile(info.kind));

const common = table(
  ['trouble', 'needs'],
  [
    ['`node-killed`, `node-paused`, `node-disconnected`', 'more than one node, as all of these do'],
    ['`SERVICE-stopped`, `SERVICE-hangs`, `SERVICE-crashes`', 'the `service` of a database'],
    ['`data-wiped`, `disk-full`', '`data` of the database. The small disk has 64 MiB, so larger data skips the second'],
    ['`removed-by-hand`', '`leave`'],
    ['`replication-blocked`', '`ports` of the database'],
  ],
);

function sectionOf(recipe: Recipe): readonly string[] {
  const repairOf = ({ says, mend, sequel }: Trouble) =>
    says === null
      ? 'none needed'
      : sequel !== undefined
        ? 'not followed: it tests the verdict'
        : mend === undefined
          ? 'buttons'
          : 'words';
  const rows = troublesIn(recipe).map((one) => [code(one.name), one.title, repairOf(one)]);
  return [`## ${recipe.info.kind}`, table(['trouble', 'what has happened', 'advice'], rows)];
}

/** The troubles of all recipes. */
export const troublesPage = (recipes: readonly Recipe[]): string =>
  page('Troubles', [
    '`quorate recipe test RECIPE --only troubles/NAME` stages one of these in a new lab, and judges it by [the laws](../headline.md#the-laws). With `--keep`, the lab stays if that fails.',
    '## In every folder',
    'These follow from a `recipe.yaml`. One of its own `troubles` with the same name replaces them. If a service or its data comes back by itself, the lab only has to be healthy.',
    common,
    ...recipes.flatMap(sectionOf),
  ]);
