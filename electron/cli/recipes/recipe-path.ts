import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { isRecipeFile } from '../../core/recipe-folders/storage/folder-files.ts';

/** The names of recipes contain neither dots nor slashes. */
export const isPath = (target: string): boolean => /[./\\]/.test(target);

/** Whether an argument names the folder of a recipe, and not a recipe or a lab file. */
export const isRecipeFolder = (target: string): boolean =>
  isPath(target) && (isFolder(target) || isRecipeFile(basename(target)));

export function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    // Whoever reads it next says why it cannot be read.
    return false;
  }
}
