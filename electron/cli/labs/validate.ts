import { existsSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type { CheckedFile } from '../../../shared/model/checked-file.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { shippedExperiments } from '../../features/trials/experiment/file/sources.ts';
import { readTextFile } from '../../lib/files/read-text-file.ts';
import { checkFile } from '../../backend/check-file.ts';
import { problemLines } from '../../features/walkthroughs/parsing/problems.ts';
import { pathOf, shippedNames } from '../../features/walkthroughs/storage/shipped.ts';
import { note, print, type Cli } from '../cli.ts';
import { recipeFolderOf, validateFolder } from '../recipes/validate-folder.ts';
import { beside } from '../../core/recipes/catalogue.ts';
import { neededRecipe } from '../../features/walkthroughs/needed-recipe.ts';

/**
 * Runs `quorate validate`: checks a lab file, a preseed, a walkthrough, an experiment or a recipe, and prints every
 * error and warning with its line. Returns the exit code, which is 2 if there is an error.
 * @param name a file, a recipe folder, or the name of a built-in walkthrough or experiment
 */
export async function validate(cli: Cli, name: string): Promise<number> {
  const folder = existsSync(name) ? recipeFolderOf(name) : null;
  if (folder !== null) return validateFolder(cli, folder);
  const path = existsSync(name) ? name : await resolveBuiltInPath(name);
  const checked = checkFile(await readTextFile(path, 'the file'), path, beside(cli.recipes, resolve(dirname(path))));
  const { kind, problems, warnings = [], notes } = checked;
  const file = basename(path);
  if (!cli.json) for (const one of notes) note(cli, `${file}: ${one}`);
  print(cli, 'validate', { file: path, kind, problems, warnings, notes }, () => [
    ...problemLines(file, problems, warnings),
    ...(problems.length > 0 ? [] : [`${file}: ${describeValidFile(cli, checked)}`]),
  ]);
  return problems.length > 0 ? 2 : 0;
}

async function resolveBuiltInPath(name: string): Promise<string> {
  return (await shippedNames()).includes(name) ? pathOf(name) : (shippedExperiments().get(name) ?? name);
}

function describeValidFile({ recipes }: Cli, { kind, lab, size, warnings = [] }: CheckedFile): string {
  const recipeText = lab === null ? '' : ` for ${neededRecipe(recipes, lab)?.title ?? lab.recipe}`;
  const description = `${kind}${recipeText}${size === undefined ? '' : ` with ${size}`}.`;
  if (warnings.length === 0) return `${description} No mistakes.`;
  return `${description} It can be used, but look at the ${plural(warnings.length, 'warning', 'warnings')}.`;
}
