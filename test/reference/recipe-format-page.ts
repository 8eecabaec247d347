import { recipeShape } from '../../electron/core/recipe-folders/format/keys.ts';
import { sectionBlocks } from './keys.ts';
import { page } from './markdown.ts';

/** Every key of `recipe.yaml`. */
export function recipeFormatPage(): string {
  return page('The keys of recipe.yaml', [
    'Bold keys are required. [Your own recipes](../own-recipes.md) shows how they work together. Another page has the [variables](recipe-scripts.md#variables) of scripts and the fields of the [status line](recipe-scripts.md#the-status-line).',
    'The file has at most 48 KiB, and follows the rules for [amounts](files.md#amounts) and [YAML](files.md#yaml) of all files. Names and ids have at most 24 lower-case letters, digits and `-`.',
    ...sectionBlocks(recipeShape.section),
  ]);
}
