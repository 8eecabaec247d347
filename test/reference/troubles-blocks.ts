import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { readRecipeFile } from '../../electron/core/recipe-folders/format/read-recipe-file.ts';
import type { RecipeFile } from '../../electron/core/recipe-folders/format/recipe-file.ts';
import { listRecipeTroubles } from '../../electron/core/recipe-folders/troubles.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import type { HealthyVariant, Trouble } from '../../electron/core/recipes/troubles/trouble.ts';
import { code, table } from './markdown.ts';

function shippedFile(name: string): RecipeFile {
  const { recipe } = readRecipeFile(readFileSync(join(packageRoot, 'resources/recipes', name, 'recipe.yaml'), 'utf8'));
  if (recipe === null) throw new Error(`The recipe ${name} cannot be read.`);
  return recipe;
}

/** Returns the troubles of a built-in or shipped recipe. */
export const troublesIn = ({ info, troubles }: Recipe): readonly Trouble[] =>
  troubles?.troubles ?? listRecipeTroubles(shippedFile(info.kind));

/** Returns the healthy variants of a built-in or shipped recipe. */
export const variantsIn = ({ info, troubles }: Recipe): readonly HealthyVariant[] =>
  troubles === undefined ? shippedFile(info.kind).variants : (troubles.variants ?? []);

/** A heading, and tables with the troubles and the healthy variants of one recipe. */
export function troubleBlocks(recipe: Recipe): readonly string[] {
  const repairOf = ({ says, mend, sequel }: Trouble) =>
    says === null
      ? 'none needed'
      : sequel !== undefined
        ? 'not tested: the trouble only tests the headline'
        : mend === undefined
          ? 'a repair that Quorate can run'
          : 'steps that you carry out';
  const rows = troublesIn(recipe).map((one) => [code(one.name), one.title, repairOf(one)]);
  const variantRows = variantsIn(recipe).map(({ name, title }) => [code(name), title]);
  return [
    `## ${recipe.info.kind}`,
    table(['trouble', 'what has happened', 'advice'], rows),
    ...(variantRows.length === 0 ? [] : [table(['healthy variant', 'what was customised'], variantRows)]),
  ];
}
