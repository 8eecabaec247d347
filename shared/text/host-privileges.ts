import type { RecipeInfo } from '../model/recipe.ts';

/** Lists what the nodes of every lab of a recipe may do to their host, and why, as sentences. */
export const describeHostPrivileges = ({ privileges }: Pick<RecipeInfo, 'privileges'>): readonly string[] =>
  privileges.filter((one) => one.overHost === true && one.with === undefined).map(({ text }) => `${text}.`);
