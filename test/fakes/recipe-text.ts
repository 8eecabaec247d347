import type { ValidationProblem } from '../../shared/walkthrough/walkthrough.ts';

/** The required keys of a `recipe.yaml`, each with its line of a minimal valid file. */
const requiredLines = {
  format: 'format: 1',
  name: 'name: mine',
  databases: 'databases: { db: { kind: majority, status: cat /run/status } }',
  bootstrap: 'bootstrap: [{ title: Start, run: start-it }]',
};

/**
 * Builds the text of a `recipe.yaml` that begins with `lines`, followed by defaults for the required keys that `lines`
 * omits.
 */
export function recipeText(lines = ''): string {
  const missing = Object.entries(requiredLines).filter(([key]) => !new RegExp(`^${key}:`, 'm').test(lines));
  return `${[...(lines === '' ? [] : [lines]), ...missing.map(([, line]) => line)].join('\n')}\n`;
}

/** Formats each validation error as `LINE:COLUMN MESSAGE FIX`, for comparison in tests. */
export const formatProblemLines = (problems: readonly ValidationProblem[]): readonly string[] =>
  problems.map(({ line, column, message, fix }) => `${line}:${column} ${message} ${fix ?? 'NO FIX'}`);
