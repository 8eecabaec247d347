import { isAbsolute, relative, sep } from 'node:path';
import { formatCommandForShell } from '../../../shared/shell/printed-commands.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { writeNewRecipe } from '../../core/recipe-folders/format/new-recipe.ts';
import { printResult, formatTable, type CliContext } from '../cli.ts';
import { getUserShell } from '../process/user-shell.ts';

/**
 * Runs `quorate recipe new`: creates a folder with a small working recipe to start from.
 * @param path the folder to create
 * @throws LabError 'input/invalid'
 */
export async function runRecipeNewCommand(cli: CliContext, path: string): Promise<void> {
  const recipes = await cli.client.call('recipe.list', {});
  // The new recipe may only share its name with a recipe that the user has added.
  const reservedNames = recipes.filter(({ version }) => version?.origin !== 'added').map(({ kind }) => kind);
  const written = await writeNewRecipe(path, reservedNames);
  const folder = toPathArgument(written.folder);
  const formatCommand = (...verb: string[]) =>
    `  ${formatCommandForShell(formatShellLine(['quorate', ...verb, folder]), getUserShell())}`;
  printResult(cli, 'recipe-new', written, () => [
    `Wrote ${written.files.join(' and ')} to ${folder}. The recipe works as it is: replace its commands with those of your product.`,
    '',
    ...formatTable([
      [formatCommand('validate'), 'find mistakes'],
      [formatCommand('deploy'), 'deploy a lab'],
      [formatCommand('recipe', 'test'), 'check its headline with real faults'],
    ]),
  ]);
}

/**
 * Returns the folder's path as the user should type it. A relative path gets `./`, or `deploy` would take it for the
 * name of a recipe.
 */
function toPathArgument(folder: string): string {
  const relativePath = relative('', folder);
  return isAbsolute(relativePath) || relativePath.startsWith('..') ? folder : `./${relativePath.replaceAll(sep, '/')}`;
}
