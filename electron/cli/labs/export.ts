import { LabError } from '../../../shared/errors.ts';
import { unknownLab } from '../../lib/unknown.ts';
import { recipes } from '../../products/index.ts';
import { findRecipe, readRequest } from '../../requests/request.ts';
import { labFileOf, labFileText } from '../../requests/write-lab-file.ts';
import { note, print, type Cli } from '../cli.ts';
import { readPresentLab } from './present-lab.ts';

/** Prints the lab file of a lab. @throws LabError 'input/unknown' | 'engine/*' */
export async function exportLab(cli: Cli, lab: string): Promise<void> {
  const present = await readPresentLab(cli, lab);
  if (present === null) throw unknownLab(lab);
  const file = labFileOf(present, findRecipe(present.request.recipe, { recipes }).info);
  print(cli, file, () => [labFileText(file).replace(/\n$/, '')]);
  try {
    readRequest(file, { recipes, taken: [] });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    note(cli, `warning: The nodes have changed since the deploy, and this file needs an edit: ${error.message}`);
  }
}
