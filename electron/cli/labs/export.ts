import { LabError } from '../../../shared/errors.ts';
import { unknownLab } from '../../lib/unknown.ts';
import { readRequest } from '../../core/requests/request.ts';
import { labFileOf, labFileText } from '../../core/requests/write-lab-file.ts';
import { note, print, type Cli } from '../cli.ts';
import { readPresentLab } from './present-lab.ts';
import { recipeOf, type Catalogue } from '../../core/recipes/catalogue.ts';

/** Prints the lab file of a lab. @throws LabError 'input/unknown' | 'engine/*' */
export async function exportLab(cli: Cli, lab: string): Promise<void> {
  const present = await readPresentLab(cli, lab);
  if (present === null) throw unknownLab(lab);
  const { recipes } = cli;
  const own = labFileOf(present, recipeOf(recipes, present.request, present.found).info);
  const { card, changed } = await cli.client.call('lab.recipe', { lab });
  // Its name means nothing to a deploy, unless it is added.
  const folder = card?.version?.origin === 'folder' ? card.version.folder : undefined;
  const file = { ...own, recipe: folder ?? own.recipe };
  print(cli, 'export', file, () => [labFileText(file).replace(/\n$/, '')]);
  const hasSame = folder !== undefined && versionIn(recipes, folder) === present.request.recipeVersion;
  if (changed !== undefined && !hasSame) note(cli, `warning: ${changed} A lab from this file does not get it.`);
  try {
    readRequest({ ...own, recipeVersion: present.request.recipeVersion }, { recipes, taken: [] });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    note(cli, `warning: The nodes have changed since the deploy, and this file needs an edit: ${error.message}`);
  }
}

/** Missing if the folder is gone, or has mistakes. */
function versionIn(recipes: Catalogue, folder: string): string | undefined {
  try {
    return recipes.folders?.inFolder(folder).version;
  } catch (error) {
    if (error instanceof LabError) return undefined;
    throw error;
  }
}
