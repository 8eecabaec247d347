import type { Problem } from '../../shared/walkthrough/walkthrough.ts';

/** The smallest `recipe.yaml`, in lines 1 to 4. */
const smallest = {
  format: 'format: 1',
  name: 'name: mine',
  databases: 'databases: { db: { kind: majority, status: cat /run/status } }',
  bootstrap: 'bootstrap: [{ title: Start, run: start-it }]',
};

/** A `recipe.yaml` that begins with these lines, and has the required keys that they lack after them. */
export function recipeText(lines = ''): string {
  const rest = Object.entries(smallest).filter(([key]) => !new RegExp(`^${key}:`, 'm').test(lines));
  return `${[...(lines === '' ? [] : [lines]), ...rest.map(([, line]) => line)].join('\n')}\n`;
}

/** Each as `LINE:COLUMN MESSAGE FIX`. */
export const said = (problems: readonly Problem[]): readonly string[] =>
  problems.map(({ line, column, message, fix }) => `${line}:${column} ${message} ${fix ?? 'NO FIX'}`);
