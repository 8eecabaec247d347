import { statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { FolderProblem } from '../../../shared/model/recipe-folder.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { recipeFileNames } from '../../core/recipe-folders/format/recipe-file.ts';
import { formatValidationProblems } from '../../features/walkthroughs/parsing/problems.ts';
import { printResult, type CliContext } from '../cli.ts';

/**
 * Returns the recipe folder that a path refers to: the path itself if it is a folder, or the parent of a `recipe.yaml`
 * or `Dockerfile`. Otherwise returns null.
 */
export function resolveRecipeFolderPath(path: string): string | null {
  if (statSync(path).isDirectory()) return path;
  return [...recipeFileNames, 'Dockerfile'].includes(basename(path)) ? dirname(path) : null;
}

/**
 * Implements `quorate validate` for a recipe folder: prints every error and warning of its files, without running any
 * of them. Returns the exit code, which is 2 if there is an error.
 */
export async function printRecipeFolderValidation(cli: CliContext, folder: string): Promise<number> {
  const { review, problems, warnings } = await cli.client.call('recipe.look', { path: resolve(folder) });
  const isUsable = review !== null;
  const files = [...new Set([...problems, ...warnings].map(({ file }) => file))];
  const filterByFile = (file: string, findings: readonly FolderProblem[]) =>
    findings.filter((one) => one.file === file);
  const summary =
    warnings.length === 0
      ? 'No mistakes.'
      : `It can be used, but look at the ${plural(warnings.length, 'warning', 'warnings')}.`;
  printResult(cli, 'validate', { file: folder, kind: 'recipe', problems, warnings, notes: [] }, () => [
    ...files.flatMap((file) =>
      formatValidationProblems(join(folder, file), filterByFile(file, problems), filterByFile(file, warnings)),
    ),
    ...(isUsable ? [`${folder}: recipe "${review.name}". ${summary}`] : []),
  ]);
  return problems.length > 0 ? 2 : 0;
}
