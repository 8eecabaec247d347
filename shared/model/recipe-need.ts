import * as v from 'valibot';

/** The schema of {@link RecipeNeed}. */
export const recipeNeed = v.strictObject({ recipe: v.string(), need: v.string(), lab: v.optional(v.string()) });

/**
 * A privilege beyond the lab that the user must allow, by its name in `--allow`, e.g. `containers`, and the recipe that
 * gets it. With `lab`, the consent is for that lab's next change alone, and otherwise for all labs of the recipe.
 */
export type RecipeNeed = Readonly<v.InferOutput<typeof recipeNeed>>;
