import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { isRecipeYamlPath } from '../../core/recipe-folders/storage/folder-files.ts';

/** Whether an argument is a path rather than the name of a recipe. Recipe names contain neither dots nor slashes. */
export const isPathArgument = (argument: string): boolean => /[./\\]/.test(argument);

/** Whether an argument names a recipe folder (or its `recipe.yaml`), rather than a recipe's name or a lab file. */
export const isRecipeFolder = (argument: string): boolean =>
  isPathArgument(argument) && (isExistingDirectory(argument) || isRecipeYamlPath(basename(argument)));

/** Whether the path exists and is a directory. */
export function isExistingDirectory(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    // The code that reads the path next reports why it cannot be read.
    return false;
  }
}
