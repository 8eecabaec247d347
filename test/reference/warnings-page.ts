import type { RecipeInfo } from '../../shared/model/recipe.ts';
import { genericWarnings } from '../../shared/model/warning-codes.ts';
import { code, page, prose, table } from './markdown.ts';

/** The warning codes: those of every lab, and a table for each group of recipes that have the same ones. */
export function warningsPage(recipes: readonly RecipeInfo[]): string {
  const all = recipes.flatMap(({ kind, warnings = {} }) =>
    Object.entries(warnings).map((warning) => ({ kind, warning })),
  );
  const groups = new Map<string, Record<string, string>>([['All recipes', genericWarnings]]);
  for (const { warning } of all) {
    const same = all.filter((one) => one.warning.join() === warning.join());
    const heading = same.map(({ kind }) => kind).join(', ');
    groups.set(heading, { ...groups.get(heading), [warning[0]]: warning[1] });
  }
  return page('Warning codes', [
    'Each warning in [`quorate inspect --json`](inspect.md#warnings) has a code. Without `--json`, it is in brackets at the end of the line. The `message` says what was observed, and the `fix` what to do. The fix depends on the recipe and on the state of the nodes, so look for it there, or in the side panel of the app. Released codes do not change, so scripts and walkthroughs can rely on them, e.g. with the condition `not warnings.database/no-quorum`.',
    ...[...groups].flatMap(([heading, warnings]) => [
      `## ${heading}`,
      table(
        ['code', 'meaning'],
        Object.entries(warnings)
          .toSorted(([a], [b]) => a.localeCompare(b))
          .map(([name, meaning]) => [code(name), prose(meaning)]),
      ),
    ]),
  ]);
}
