import { LabError } from '../../../shared/errors.ts';
import type { ExportedLabFile } from '../../../shared/model/lab-file.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { readLabelledLayer } from '../../core/layers/lab-layer.ts';
import { getLabRecipe, type Catalogue } from '../../core/recipes/catalogue.ts';
import { readRequest } from '../../core/requests/request.ts';
import { exportLabFile, formatLabFile } from '../../core/requests/write-lab-file.ts';
import { createUnknownLabError } from '../../lib/unknown-errors.ts';
import { readDeployedLabState, withCurrentZones, type LabFileDeps } from './deployed-lab-state.ts';
import { concealRequest } from '../../core/requests/request-secrets.ts';

/**
 * Builds a lab file that would deploy the lab again, with a marker for each secret, and with warnings if the file would
 * not reproduce it.
 * @throws LabError 'input/unknown' | 'engine/*'
 */
export async function exportDeployedLab(
  { client, engine, recipes }: LabFileDeps,
  lab: string,
): Promise<ExportedLabFile> {
  const currentLab = await readDeployedLabState(engine, lab);
  if (currentLab === null) throw createUnknownLabError(lab);
  const { info } = getLabRecipe(recipes, currentLab.request, currentLab.resources);
  // The actions that `quorate apply` has run are stored in the nodes, with their secrets.
  const { request } = concealRequest({ ...currentLab.request, then: currentLab.actions }, currentLab.secrets, info);
  const labWithZones = await withCurrentZones({ client, recipes }, currentLab);
  const labFile = exportLabFile({ ...labWithZones, request, actions: request.then ?? [] }, info);
  const { card: recipeCard, changed: recipeChangeText } = await client.call('lab.recipe', { lab });
  // A recipe folder that the user has not added to the list of recipes cannot be deployed by name, so export its path.
  const unlistedFolder = recipeCard?.version?.origin === 'folder' ? recipeCard.version.folder : undefined;
  const exportedFile = { ...labFile, recipe: unlistedFolder ?? labFile.recipe };
  const warnings: string[] = [];
  // Warn if a new lab would get another version of the recipe than this lab has.
  const folderHasLabVersion =
    unlistedFolder !== undefined && findFolderVersion(recipes, unlistedFolder) === currentLab.request.recipeVersion;
  if (recipeChangeText !== undefined && !folderHasLabVersion)
    warnings.push(`${recipeChangeText} A lab from this file does not get it.`);
  const nodesWithOtherLayer = currentLab.resources.nodes.flatMap(({ node, labels }) =>
    currentLab.members.includes(node) && readLabelledLayer(labels).layerVersion !== currentLab.request.layerVersion
      ? node
      : [],
  );
  if (nodesWithOtherLayer.length > 0)
    warnings.push(
      `The file has the image of the other members, and not that of ${formatList(nodesWithOtherLayer.toSorted(compareNames))}.`,
    );
  // Validate the exported file as a deploy would.
  try {
    const { recipeVersion, layerVersion } = currentLab.request;
    if (readRequest({ ...labFile, recipeVersion }, { recipes, takenNames: [] }).layerVersion !== layerVersion)
      warnings.push('The files of the layer have changed, so a lab from this file gets another image.');
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const isAboutFiles = /^(?:packages|layer|data)\b/.test(error.field ?? '');
    const reason = isAboutFiles
      ? 'This file names a path that a deploy cannot use'
      : 'The nodes have changed since the deploy, and this file needs an edit';
    warnings.push(`${reason}: ${error.message}`);
  }
  return { file: exportedFile, text: formatLabFile(exportedFile), warnings };
}

/** Returns the current version hash of a recipe folder, or undefined if the folder is gone or invalid. */
function findFolderVersion(recipes: Catalogue, folder: string): string | undefined {
  try {
    return recipes.folders?.loadFromPath(folder).version;
  } catch (error) {
    if (error instanceof LabError) return undefined;
    throw error;
  }
}
