import * as v from 'valibot';
import type { RecipeInfo } from './recipe.ts';

/** The schema of {@link RecipeNeed}. */
export const recipeNeed = v.strictObject({ recipe: v.string(), need: v.string() });

/** A built-in recipe and its need that the user must allow before a deploy in containers, e.g. `containers`. */
export type RecipeNeed = Readonly<v.InferOutput<typeof recipeNeed>>;

/** Lists what the nodes of every lab of a recipe may do to their host, and why, as sentences. */
export const describeHostPrivileges = ({ privileges }: Pick<RecipeInfo, 'privileges'>): readonly string[] =>
  privileges.filter((one) => one.overHost === true && one.with === undefined).map(({ text }) => `${text}.`);
