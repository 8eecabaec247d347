import * as v from 'valibot';

/** The schema of {@link RecipeNeed}. */
export const recipeNeed = v.strictObject({ recipe: v.string(), need: v.string() });

/** A built-in recipe and its need that the user must allow before a deploy in containers, e.g. `containers`. */
export type RecipeNeed = Readonly<v.InferOutput<typeof recipeNeed>>;
