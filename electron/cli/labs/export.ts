import { LabError } from '../../../shared/errors.ts';
import { createUnknownLabError } from '../../lib/unknown-errors.ts';
import { readRequest } from '../../core/requests/request.ts';
import { exportLabFile, formatLabFile } from '../../core/requests/write-lab-file.ts';
import { printNote, printResult, type CliContext } from '../cli.ts';
import { readPresentLab } from './present-lab.ts';
import { getLabRecipe, type Catalogue } from '../../core/recipes/catalogue.ts';

/**
 * Runs `quorate export`: prints a lab file that would deploy the lab again, and warns if the file would not reproduce
 * it.
 * @throws LabError 'input/unknown' | 'engine/*'
 */
export async function exportLab(cli: CliContext, lab: string): Promise<void> {
  const currentLab = await readPresentLab(cli, lab);
  if (currentLab === null) throw createUnknownLabError(lab);
  const { recipes } = cli;
  const labFile = exportLabFile(currentLab, getLabRecipe(recipes, currentLab.request, currentLab.found).info);
  const { card, changed: changeSinceDeploy } = await cli.client.call('lab.recipe', { lab });
  // A recipe folder is exported as its path, because a deploy finds a folder by name only if the user has added that
  // folder.
  const folder = card?.version?.origin === 'folder' ? card.version.folder : undefined;
  const exportedFile = { ...labFile, recipe: folder ?? labFile.recipe };
  printResult(cli, 'export', exportedFile, () => [formatLabFile(exportedFile).replace(/\n$/, '')]);
  // `changeSinceDeploy` is a sentence about the lab's recipe version. It is set if a new lab would get a different
  // version.
  const folderHasLabVersion =
    folder !== undefined && findFolderVersion(recipes, folder) === currentLab.request.recipeVersion;
  if (changeSinceDeploy !== undefined && !folderHasLabVersion)
    printNote(cli, `warning: ${changeSinceDeploy} A lab from this file does not get it.`);
  // Validate the exported file as a deploy would.
  try {
    readRequest({ ...labFile, recipeVersion: currentLab.request.recipeVersion }, { recipes, takenNames: [] });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    printNote(cli, `warning: The nodes have changed since the deploy, and this file needs an edit: ${error.message}`);
  }
}

/** Returns the current version hash of a recipe folder, or undefined if the folder is gone or invalid. */
function findFolderVersion(recipes: Catalogue, folder: string): string | undefined {
  try {
    return recipes.folders?.inFolder(folder).version;
  } catch (error) {
    if (error instanceof LabError) return undefined;
    throw error;
  }
}
