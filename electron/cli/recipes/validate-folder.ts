import { statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { FolderProblem } from '../../../shared/model/recipe-folder.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { recipeFileNames } from '../../core/recipe-folders/format/recipe-file.ts';
import { problemLines } from '../../features/walkthroughs/parsing/problems.ts';
import { print, type Cli } from '../cli.ts';

/** The folder of a recipe, if this is a folder or one of its two main files. Otherwise null. */
export function recipeFolderOf(path: string): string | null {
  if (statSync(path).isDirectory()) return path;
  return [...recipeFileNames, 'Dockerfile'].includes(basename(path)) ? dirname(path) : null;
}

/** Prints every mistake and warning of a recipe's files. Nothing of them runs. Returns 2 if there is a mistake. */
export async function validateFolder(cli: Cli, folder: string): Promise<number> {
  const { review, problems, warnings } = await cli.client.call('recipe.look', { path: resolve(folder) });
  const files = [...new Set([...problems, ...warnings].map(({ file }) => file))];
  const of = (file: string, all: readonly FolderProblem[]) => all.filter((one) => one.file === file);
  const result =
    warnings.length === 0
      ? 'No mistakes.'
      : `It can be used, but look at the ${plural(warnings.length, 'warning', 'warnings')}.`;
  print(cli, 'validate', { file: folder, kind: 'recipe', problems, warnings, notes: [] }, () => [
    ...files.flatMap((file) => problemLines(join(folder, file), of(file, problems), of(file, warnings))),
    ...(review === null ? [] : [`${folder}: recipe "${review.name}". ${result}`]),
  ]);
  return problems.length > 0 ? 2 : 0;
}
