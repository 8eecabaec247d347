import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { Found } from '../../engines/found.ts';
import type { Images } from '../../engines/images/images.ts';
import { labelledRequest } from '../labs/lab-view.ts';
import { withNodeNames } from '../labs/left-behind.ts';
import { requestOf } from '../labs/request-of.ts';
import { subnetsOf } from '../../engines/subnets.ts';
import type { Lab, LabNow } from '../recipes/lab.ts';
import type { Recipe } from '../recipes/recipe.ts';
import type { RunsDeps } from './deps.ts';
import { knownRecipeOf, recipeOf } from '../recipes/catalogue.ts';
import { imageOf } from '../recipes/node-setup.ts';

/**
 * How long the nodes of a lab have to respond before a plan is made. A plan needs the complete view, and 10 s is too
 * short on a busy machine.
 */
export const inspectTimeout = 30_000;

/** The state of a lab that does not exist yet, for planning its deploy. */
export const emptyLab: LabNow = { found: { nodes: [], networks: [], missing: [] }, view: null };

/** A lab's current state together with its recipe. */
export interface LabWithRecipe extends Lab {
  readonly recipe: Recipe;
}

/**
 * Reads everything that is needed to plan a change to a lab.
 * @throws LabError 'engine/not-found' if its networks are missing, 'input/unknown' if its recipe is unknown,
 *   'source/unreadable' if its labels cannot be read
 */
export async function readLab(deps: RunsDeps, lab: string): Promise<LabWithRecipe> {
  const { found, view } = await inspectLab(deps, lab);
  const request = requestOf(lab, found);
  const recipe = recipeOf(deps.recipes, request, found);
  const subnets = subnetsOf(found, networkRoles(recipe, request));
  if (subnets === null) {
    throw new LabError('engine/not-found', `The networks of ${lab} are missing.`, {
      fix: `Finish or destroy ${lab}.`,
    });
  }
  return { recipe, request, subnets, found, view, ...(await imageTags(deps.images, recipe, request)) };
}

/**
 * Returns a lab's objects in the engine and a fresh view of it. Works even if its recipe is unknown or its networks are
 * missing.
 */
export async function inspectLab(
  deps: Pick<RunsDeps, 'labs' | 'recipes'>,
  lab: string,
): Promise<{ readonly found: Found; readonly view: LabView }> {
  const view = await deps.labs.inspect(lab, { timeout: inspectTimeout });
  const found = await deps.labs.find(lab);
  const request = labelledRequest(lab, found);
  const recipe = knownRecipeOf(deps.recipes, request, found);
  const subnets = recipe === undefined ? null : subnetsOf(found, networkRoles(recipe, request));
  return { found, view: subnets === null ? view : withNodeNames(view, subnets) };
}

/** Resolves the engine's tags for a recipe's images. */
export async function imageTags(
  images: Pick<Images, 'tag'>,
  recipe: Pick<Recipe, 'image' | 'otherImages' | 'versions'>,
  request: LabRequest,
): Promise<Pick<Lab, 'image' | 'otherImages'>> {
  const { otherImages = [] } = recipe;
  const tags = otherImages.map(async (folder) => [folder, await images.tag(folder)] as const);
  return { image: await images.tag(imageOf(recipe, request)), otherImages: new Map(await Promise.all(tags)) };
}

/** Lists the roles of a lab's networks. Each network has its own subnet. */
export function networkRoles(recipe: Pick<Recipe, 'networks'>, request: LabRequest): readonly string[] {
  return recipe.networks(request).map(({ role }) => role);
}
