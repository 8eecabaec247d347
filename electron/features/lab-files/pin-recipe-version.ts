import type { RequestInput } from '../../../shared/model/request.ts';
import { getLabRecipe, type Catalogue } from '../../core/recipes/catalogue.ts';
import { findRecipe, isRecipePath } from '../../core/requests/request.ts';
import { ErrorCollector } from '../../lib/error-collector.ts';
import type { DeployedLabState } from './deployed-lab-state.ts';

/** The contents of a lab file, with the recipe version that the existing lab uses. */
export interface PinnedInput {
  readonly input: RequestInput;
  /** The hash of the recipe version that the file names now. Only set if the lab uses a different one. */
  readonly otherVersion?: string | undefined;
}

/**
 * Pins the input to the recipe version that the existing lab uses, even if the recipe folder has changed or is gone.
 * The input is unchanged if its recipe is built in, if there is no such lab, or if the lab uses another recipe.
 * @param recipes with the lab file's folder as their base directory, if that is known
 * @param readLab only called for a recipe that has versions, so that other files can be validated without an engine
 */
export async function pinLabRecipeVersion(
  recipes: Catalogue,
  input: RequestInput,
  readLab: (lab: string) => Promise<DeployedLabState | null>,
): Promise<PinnedInput> {
  // The recipe that the file names, or null if that recipe cannot be loaded.
  const fileRecipe = new ErrorCollector().attempt(() => findRecipe(input.recipe, { recipes }), null);
  // Only recipe folders have versions.
  const isBuiltInRecipe = fileRecipe !== null && fileRecipe.version === undefined;
  if (input.name === undefined || isBuiltInRecipe) return { input };
  const currentLab = await readLab(input.name);
  if (currentLab?.request.recipeVersion === undefined) return { input };
  const { recipe, recipeVersion } = currentLab.request;
  // A folder that cannot be loaded is assumed to be the lab's recipe.
  const fileRecipeName = fileRecipe?.info.kind ?? (isRecipePath(input.recipe) ? recipe : input.recipe);
  if (fileRecipeName !== recipe) return { input };
  // Called for its side effect: it loads the lab's recipe version, so that this process can find it by its hash.
  getLabRecipe(recipes, currentLab.request, currentLab.resources);
  const pinnedInput = { ...input, recipe, recipeVersion };
  const fileVersion = fileRecipe?.version;
  if (fileVersion === undefined || fileVersion === recipeVersion) return { input: pinnedInput };
  return { input: pinnedInput, otherVersion: fileVersion };
}
