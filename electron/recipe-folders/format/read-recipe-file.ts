import type { Problem } from '../../../shared/walkthrough/walkthrough.ts';
import { plainLines } from '../../files/decode-text.ts';
import { mistake, problemsOf, type Mistake } from '../../files/mistakes.ts';
import { YamlText } from '../../files/yaml-text.ts';
import { recipeShape } from './keys.ts';
import type { RecipeFile } from './recipe-file.ts';
import { treeOf } from './tree.ts';

/** What was found in a `recipe.yaml`. */
export interface ReadRecipe {
  /** Null if there are problems. */
  readonly recipe: RecipeFile | null;
  /** In the order of the file. */
  readonly problems: readonly Problem[];
  /** What may not be meant as it is read. The recipe can be used all the same. */
  readonly warnings: readonly Problem[];
}

export interface ReadOptions {
  /** Names that the recipe must not have, e.g. those of built-in recipes. */
  readonly reserved?: readonly string[];
}

/** Reads and checks the text of a `recipe.yaml`, and runs nothing. It does not throw. */
export function readRecipeFile(text: string, { reserved = [] }: ReadOptions = {}): ReadRecipe {
  const start = { line: 1, column: 1 };
  const refused = (all: readonly Mistake[]) => ({ recipe: null, problems: problemsOf(all), warnings: [] });
  const yaml = new YamlText(plainLines(text), { aliases: true });
  if (yaml.faults.length > 0) return refused(yaml.faults.map(({ at, message, fix }) => mistake(at, '', message, fix)));
  const { tree, mistakes: ofAliases } = treeOf(yaml);
  const mistakes = [...ofAliases];
  const recipe = recipeShape.read(tree, {
    path: [],
    at: start,
    refuse: (path, at, message, fix) => mistakes.push(mistake(at, path.join('.'), message, fix)),
  });
  if (reserved.includes(recipe.name))
    mistakes.push(mistake(start, 'name', `Quorate has a recipe "${recipe.name}" itself.`, 'Choose another name.'));
  return mistakes.length > 0 ? refused(mistakes) : { recipe, problems: [], warnings: [] };
}
