import type { RecipeInfo } from '../../shared/model/recipe.ts';
import { genericWarnings, type WarningCodes } from '../../shared/model/warning-codes.ts';
import { code, prose, table } from './markdown.ts';

const listMeanings = (warnings: WarningCodes) =>
  Object.entries(warnings).map(([name, { meaning }]) => [name, meaning] as const);

/** The warning codes: those of every lab, and a table for each group of recipes that have the same ones. */
export function warningBlocks(recipes: readonly RecipeInfo[]): string[] {
  const all = recipes.flatMap(({ kind, warnings = {} }) =>
    listMeanings(warnings).map((warning) => ({ kind, warning })),
  );
  const groups = new Map<string, Record<string, string>>([
    ['All recipes', Object.fromEntries(listMeanings(genericWarnings))],
  ]);
  for (const { warning } of all) {
    const same = all.filter((one) => one.warning.join() === warning.join());
    const heading = same.map(({ kind }) => kind).join(', ');
    groups.set(heading, { ...groups.get(heading), [warning[0]]: warning[1] });
  }
  return [...groups].flatMap(([heading, warnings]) => [
    `## ${heading}`,
    table(
      ['code', 'meaning'],
      Object.entries(warnings)
        .toSorted(([a], [b]) => a.localeCompare(b))
        .map(([name, meaning]) => [code(name), prose(meaning)]),
    ),
  ]);
}
