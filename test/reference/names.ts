import type { RecipeInfo } from '../../shared/model/recipe.ts';
import { genericWarnings } from '../../shared/model/warning-codes.ts';
import { code } from './markdown.ts';

/** Each returns the name as code, and throws if there is no such thing. So a table cannot outlive what it describes. */
export interface Names {
  readonly action: (recipe: string, id: string) => string;
  readonly warning: (name: string) => string;
}

/** The actions and warning codes of these recipes. */
export function namesOf(recipes: readonly RecipeInfo[]): Names {
  const checked = (name: string, known: readonly string[]) => {
    if (!known.includes(name)) throw new Error(`The reference names ${name}, which does not exist.`);
    return code(name);
  };
  const warnings = [genericWarnings, ...recipes.map(({ warnings: own = {} }) => own)].flatMap(Object.keys);
  const actionsOf = (recipe: string) => recipes.find(({ kind }) => kind === recipe)?.actions.map(({ id }) => id) ?? [];
  return { action: (recipe, id) => checked(id, actionsOf(recipe)), warning: (name) => checked(name, warnings) };
}
