import type { WireError } from '../errors.ts';
import type { RecipeVersion } from './recipe-folder.ts';
import type { ImageState, RecipeListing, RecipeInfo } from './recipe.ts';

/** A recipe as the Home screen shows it, with the state of its node image. */
export interface RecipeCard extends RecipeInfo {
  readonly image: ImageState;
  /** Why the last build of one of the recipe's images failed. */
  readonly imageError?: WireError;
  /** The recipe's group and tagline on Home. Missing if the recipe does not ship with Quorate. */
  readonly listing?: RecipeListing;
  /** The database that drills write to. Missing if the recipe has no drills. */
  readonly drills?: { readonly database: string };
  /** Set if the recipe's labs can load a user's data file (`data.load`). */
  readonly loadsData?: true;
  /** Whether they can also load a file in addition to the data that they have. */
  readonly addsData?: boolean;
  /** Present if the recipe is a folder. Its image is then built by the first deploy, and never in the background. */
  readonly version?: RecipeVersion;
  /** Present if the user must allow a need of this built-in recipe before a deploy in containers. */
  readonly consent?: { readonly need: string; readonly isGiven: boolean };
}

/** The recipe of a lab. */
export interface LabRecipe {
  /**
   * Null if the recipe cannot be read. The lab then only offers terminals, faults and destroy, and `problem` says why.
   */
  readonly card: RecipeCard | null;
  readonly problem?: string;
  /**
   * A sentence for the user. Present if a new lab would get another version of the recipe, or if the recipe no longer
   * exists.
   */
  readonly changed?: string;
}
