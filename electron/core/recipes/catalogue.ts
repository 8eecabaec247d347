import { LabError } from '../../../shared/errors.ts';
import type { LabRequest, RequestInput } from '../../../shared/model/request.ts';
import type { NodeSpec } from '../../engines/specs.ts';
import type { Recipe } from './recipe.ts';

/** The recipes that can be deployed by name. A `Map` is a catalogue of recipes that are all compiled in. */
export interface Catalogue<R = Recipe> {
  /** The recipe that a new lab gets. That of an existing lab is {@link recipeOf}. */
  get(name: string): R | undefined;
  keys(): Iterable<string>;
  /** Reads all folders, which `get` and `keys` avoid. */
  values(): Iterable<R>;
  readonly folders?: RecipeFolders | undefined;
  /** The folder at which paths of recipes begin; see {@link beside}. */
  readonly base?: string;
}

/** The networks of a lab, as an engine, a plan or a snapshot has them. They carry its recipe if that is a folder. */
export type Carriers = readonly { readonly labels: Readonly<Record<string, string>> }[];

/** The recipes that are folders. They have versions, which are named by their hashes. */
export interface RecipeFolders {
  /**
   * @throws LabError 'source/unreadable' if neither these networks nor this machine have it in a form that can be read
   */
  withHash(name: string, hash: string, carriers: Carriers): Recipe;
  /**
   * What a folder contains now. Runs nothing.
   * @param path absolute
   * @throws LabError 'input/invalid' with all its mistakes
   */
  inFolder(path: string): Recipe;
  /**
   * @throws LabError 'input/unapproved' unless the user has agreed that these nodes are created, and their image is
   *   built
   */
  refuseUnapproved(request: LabRequest, nodes: readonly NodeSpec[], carriers: Carriers): Promise<void>;
}

/** What names a recipe in a lab, a snapshot or a walkthrough. */
type Named = Pick<RequestInput, 'recipe' | 'recipeVersion'>;

/**
 * The recipe of a lab, in the version that it was deployed with.
 * @param lab can be left out if this process has looked the lab up before, or the request is new
 * @throws LabError 'input/unknown' | 'source/unreadable'
 */
export function recipeOf<R extends Pick<Recipe, 'version'>>(
  recipes: Catalogue<R>,
  { recipe: name, recipeVersion }: Named,
  lab: { readonly networks: Carriers } | null = null,
): R | Recipe {
  if (recipeVersion !== undefined && recipes.folders !== undefined)
    return recipes.folders.withHash(name, recipeVersion, lab?.networks ?? []);
  const recipe = recipes.get(name);
  // The name alone does not say which version of a folder is meant.
  if (recipe !== undefined && recipe.version === recipeVersion) return recipe;
  throw new LabError('input/unknown', `There is no recipe "${name}".`, { field: 'recipe' });
}

/** {@link recipeOf} for what also works without the recipe. */
export function knownRecipeOf<R extends Pick<Recipe, 'version'>>(
  ...asked: Parameters<typeof recipeOf<R>>
): R | Recipe | undefined {
  try {
    return recipeOf(...asked);
  } catch (error) {
    if (error instanceof LabError) return undefined;
    throw error;
  }
}

/** The catalogue for reading one file in this folder, which can name a recipe as `./folder`. */
export function beside<R>(recipes: Catalogue<R>, base: string): Catalogue<R> {
  let all: readonly R[] | undefined;
  return {
    get: (name) => recipes.get(name),
    keys: () => recipes.keys(),
    // A walkthrough asks for each of its lines.
    values: () => (all ??= [...recipes.values()]),
    folders: recipes.folders,
    base,
  };
}
