import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { Images } from '../../engines/images/images.ts';
import { createUnreachableError } from '../../lib/unknown-errors.ts';
import { readRequestOrGuess } from '../labs/lab-view.ts';
import { withNodeNames } from '../labs/members-without-container.ts';
import { readLabRequest } from '../labs/read-lab-request.ts';
import { deriveLabSubnets } from '../../engines/subnets.ts';
import type { LabContext, CurrentLabState } from '../recipes/lab.ts';
import type { Recipe } from '../recipes/recipe.ts';
import type { RunsDeps } from './deps.ts';
import { findLabRecipe, getLabRecipe } from '../recipes/catalogue.ts';
import { getNodeImageName } from '../recipes/node-setup.ts';

/**
 * How long the nodes of a lab have to respond before a plan is made. It is generous because a plan needs the complete
 * view, even on a busy machine.
 */
export const planInspectTimeoutMs = 30_000;

/** The state of a lab that does not exist yet, for planning its deploy. */
export const emptyLab: CurrentLabState = { resources: { nodes: [], networks: [], listingErrors: [] }, view: null };

/** A lab's current state together with its recipe. */
export interface LabWithRecipe extends LabContext {
  readonly recipe: Recipe;
}

/**
 * Reads everything that is needed to plan a change to a lab.
 * @throws LabError 'engine/not-found' if its networks are missing, 'input/unknown' if its recipe is unknown,
 *   'source/unreadable' if its labels cannot be read, 'engine/unreachable' if the state of a node is unknown
 */
export async function readLab(deps: RunsDeps, lab: string): Promise<LabWithRecipe> {
  const { found: resources, view } = await inspectLab(deps, lab);
  // A plan would take such a node for a stopped one. If its host is lost instead, it must be possible to replace it.
  const unheard = resources.nodes.find(({ state, host }) => state === 'unreachable' && host === undefined);
  if (unheard !== undefined) throw createUnreachableError(unheard.node);
  const request = readLabRequest(lab, resources);
  const recipe = getLabRecipe(deps.recipes, request, resources);
  const subnets = deriveLabSubnets(resources, listNetworkRoles(recipe, request));
  if (subnets === null) {
    throw new LabError('engine/not-found', `The networks of ${lab} are missing.`, {
      fix: `Finish or destroy ${lab}.`,
    });
  }
  return {
    recipe,
    request,
    subnets,
    resources,
    view,
    ...(await resolveImageTags(deps.images, recipe, request)),
  };
}

/**
 * Returns a lab's resources in the engine and a fresh view of it. Works even if its recipe is unknown or its networks
 * are missing.
 */
export async function inspectLab(
  deps: Pick<RunsDeps, 'labs' | 'recipes'>,
  lab: string,
): Promise<{ readonly found: FoundResources; readonly view: LabView }> {
  const view = await deps.labs.inspect(lab, { timeoutMs: planInspectTimeoutMs });
  const resources = await deps.labs.requireResources(lab);
  const request = readRequestOrGuess(lab, resources);
  const recipe = findLabRecipe(deps.recipes, request, resources);
  const subnets = recipe === undefined ? null : deriveLabSubnets(resources, listNetworkRoles(recipe, request));
  return { found: resources, view: subnets === null ? view : withNodeNames(view, subnets) };
}

/** Resolves the engine's tags for a recipe's images. */
export async function resolveImageTags(
  images: Pick<Images, 'tag'>,
  recipe: Pick<Recipe, 'image' | 'auxiliaryImages' | 'versions'>,
  request: LabRequest,
): Promise<Pick<LabContext, 'image' | 'otherImages'>> {
  const { auxiliaryImages = [] } = recipe;
  const tagsByFolder = auxiliaryImages.map(async (folder) => [folder, await images.tag(folder)] as const);
  return {
    image: await images.tag(getNodeImageName(recipe, request)),
    otherImages: new Map(await Promise.all(tagsByFolder)),
  };
}

/** Lists the role of each network of a lab, e.g. `underlay`. Each network has its own subnet. */
export function listNetworkRoles(recipe: Pick<Recipe, 'networks'>, request: LabRequest): readonly string[] {
  return recipe.networks(request).map(({ role }) => role);
}
