import * as v from 'valibot';
import type { LabRecipe, RecipeCard } from '../../model/recipe-card.ts';
import {
  recipeApproval,
  recipeHash,
  recipeSource,
  recipeTestResult,
  type RecipeReadResult,
  type RecipeReview,
} from '../../model/recipe-folder.ts';
import { labNameInput } from '../names.ts';

/** The calls for recipes and their approval. */
export const recipeCalls = {
  'recipe.list': v.strictObject({}),
  /** Reads a recipe folder without running any of it. From then on, this backend knows its hash. */
  'recipe.look': recipeSource,
  /**
   * Allows a version that `recipe.look` has read to run, and stores a copy of it. Until then, calls that need it fail
   * with `input/unapproved`.
   */
  'recipe.approve': recipeApproval,
  /** Takes an added recipe off the list, and revokes its approvals. Its labs keep working. */
  'recipe.remove': v.strictObject({ name: v.string() }),
  /** Stores the result of `quorate recipe test` for a version. */
  'recipe.keepTest': v.strictObject({ hash: recipeHash, result: recipeTestResult }),
  /** The version of its recipe that a lab has. */
  'lab.recipe': labNameInput,
} as const;

/** The results of {@link recipeCalls}. */
export interface RecipeOutputs {
  'recipe.list': readonly RecipeCard[];
  'recipe.look': RecipeReadResult;
  'recipe.approve': RecipeReview;
  'recipe.remove': void;
  'recipe.keepTest': void;
  'lab.recipe': LabRecipe;
}
