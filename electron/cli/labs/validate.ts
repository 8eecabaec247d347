import { existsSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type { CheckedFile } from '../../../shared/model/checked-file.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { listBuiltInExperimentPaths } from '../../features/trials/experiment/file/sources.ts';
import { readTextFile } from '../../lib/files/read-text-file.ts';
import { checkFile } from '../../backend/check-file.ts';
import { formatValidationProblems } from '../../features/walkthroughs/parsing/problems.ts';
import { resolveWalkthroughPath, listShippedWalkthroughs } from '../../features/walkthroughs/storage/shipped.ts';
import { printNote, printResult, type CliContext } from '../cli.ts';
import { resolveRecipeFolderPath, printRecipeFolderValidation } from '../recipes/validate-folder.ts';
import { withBaseDirectory } from '../../core/recipes/catalogue.ts';
import { findNeededRecipe } from '../../features/walkthroughs/needed-recipe.ts';

/**
 * Runs `quorate validate`: checks a lab file, a preseed, a walkthrough, an experiment or a recipe, and prints every
 * error and warning with its line. Returns the exit code, which is 2 if there is an error.
 * @param pathOrName a file, a recipe folder, or the name of a built-in walkthrough or experiment
 */
export async function runValidateCommand(cli: CliContext, pathOrName: string): Promise<number> {
  const recipeFolder = existsSync(pathOrName) ? resolveRecipeFolderPath(pathOrName) : null;
  if (recipeFolder !== null) return printRecipeFolderValidation(cli, recipeFolder);
  const path = existsSync(pathOrName) ? pathOrName : await resolveBuiltInPath(pathOrName);
  const checkResult = checkFile(
    await readTextFile(path, 'the file'),
    path,
    withBaseDirectory(cli.recipes, resolve(dirname(path))),
  );
  const { kind, problems: errors, warnings = [], notes } = checkResult;
  const fileName = basename(path);
  if (!cli.json) for (const note of notes) printNote(cli, `${fileName}: ${note}`);
  printResult(cli, 'validate', { file: path, kind, problems: errors, warnings, notes }, () => [
    ...formatValidationProblems(fileName, errors, warnings),
    ...(errors.length > 0 ? [] : [`${fileName}: ${describeValidFile(cli, checkResult)}`]),
  ]);
  return errors.length > 0 ? 2 : 0;
}

/** Returns the path of the built-in walkthrough or experiment with this name, or the name itself if there is none. */
async function resolveBuiltInPath(name: string): Promise<string> {
  return (await listShippedWalkthroughs()).includes(name)
    ? resolveWalkthroughPath(name)
    : (listBuiltInExperimentPaths().get(name) ?? name);
}

function describeValidFile(
  { recipes }: CliContext,
  { kind, lab: describedLab, size: contentSummary, warnings = [] }: CheckedFile,
): string {
  const recipeText =
    describedLab === null ? '' : ` for ${findNeededRecipe(recipes, describedLab)?.title ?? describedLab.recipe}`;
  const description = `${kind}${recipeText}${contentSummary === undefined ? '' : ` with ${contentSummary}`}.`;
  if (warnings.length === 0) return `${description} No mistakes.`;
  return `${description} It can be used, but look at the ${plural(warnings.length, 'warning', 'warnings')}.`;
}
