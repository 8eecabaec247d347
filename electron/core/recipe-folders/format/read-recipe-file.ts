import type { TextPosition } from '../../../../shared/errors.ts';
import type { Problem } from '../../../../shared/walkthrough/walkthrough.ts';
import { plainLines } from '../../../lib/files/decode-text.ts';
import { mistake, problemsOf, type Mistake } from '../../../lib/files/mistakes.ts';
import { YamlText } from '../../../lib/files/yaml-text.ts';
import { checkYaml } from '../../../lib/files/shape/check-yaml.ts';
import type { Findings } from '../../../lib/files/shape/findings.ts';
import { recipeShape } from './keys.ts';
import { largestRecipeFile, type RecipeFile } from './recipe-file.ts';
import { checkReferences } from './references.ts';
import { checkedTests } from './test-cases.ts';
import type { Path } from '../../../lib/files/shape/tree.ts';
import { checkCauses, checkedTroubles } from './check-troubles.ts';

/** The result of reading a `recipe.yaml`. */
export interface ReadRecipe {
  /** The recipe, or null if there are problems. */
  readonly recipe: RecipeFile | null;
  /** The validation errors, in the order of the file. */
  readonly problems: readonly Problem[];
  /** Warnings about things that the author probably did not intend. The recipe can still be used. */
  readonly warnings: readonly Problem[];
  /**
   * Returns the position in the file of a line of a script.
   * @param path the script's `RecipeScript.path`
   * @param line the line within the script, starting at 1
   */
  placeIn(path: Path, line: number): TextPosition;
}

/** Options for {@link readRecipeFile}. */
export interface ReadOptions {
  /** The names that the recipe must not have, e.g. those of built-in recipes. */
  readonly reserved?: readonly string[];
  /**
   * Further checks. They run even if there are validation errors, on a recipe with placeholders for the values that
   * could not be read.
   */
  readonly check?: (recipe: RecipeFile, found: Findings) => void;
}

const fileStart = { line: 1, column: 1 };

/**
 * Parses the text of a `recipe.yaml`, and validates its keys and their cross-references. It runs no script, and does
 * not throw. Existing labs store such texts in their labels, so whatever this function accepts must stay accepted.
 * Stricter checks belong in `check-recipe-file.ts`.
 */
export function readRecipeFile(given: string, { reserved = [], check }: ReadOptions = {}): ReadRecipe {
  const text = plainLines(given);
  const bytes = Buffer.byteLength(text);
  if (bytes > largestRecipeFile) {
    const message = `The file has ${Math.ceil(bytes / 1024)} KiB, but at most ${largestRecipeFile / 1024} are allowed.`;
    return toFailedResult([mistake(fileStart, '', message, 'Put long scripts into files that the Dockerfile copies.')]);
  }
  const yaml = new YamlText(text);
  const wrongFileError = detectWrongFile(yaml);
  if (wrongFileError !== null) return toFailedResult([wrongFileError]);
  const { value: written, found } = checkYaml(yaml, recipeShape);
  if (written === null) return toFailedResult(found.mistakes);
  if (reserved.includes(written.name))
    found.refuse(
      ['name'],
      [`Quorate has a recipe "${written.name}" itself.`, `Choose another name, e.g. \`my-${written.name}\`.`],
      0,
    );
  checkReferences(written, found);
  checkCauses(written, found);
  const recipe = { ...written, tests: checkedTests(written, found), troubles: checkedTroubles(written, found) };
  check?.(recipe, found);
  return {
    recipe: found.mistakes.length === 0 ? recipe : null,
    problems: problemsOf(found.mistakes),
    warnings: problemsOf(found.warnings, 'warning'),
    placeIn(path, line) {
      const before =
        found
          .leafAt(path)
          ?.text.split('\n')
          .slice(0, line - 1) ?? [];
      return found.placeOf(path, before.join('').length + before.length);
    },
  };
}

function toFailedResult(mistakes: readonly Mistake[]): ReadRecipe {
  return { recipe: null, problems: problemsOf(mistakes), warnings: [], placeIn: () => fileStart };
}

/**
 * Returns a single error for a file that is not a recipe of format 1 at all, instead of one error for each of its keys.
 * Returns null otherwise.
 */
function detectWrongFile(yaml: YamlText): Mistake | null {
  const example = 'The page "Your own recipes" of the manual has an example.';
  const has = (key: string) => yaml.map?.has(key) === true;
  const format: unknown = yaml.map?.get('format');
  if (typeof format === 'number' && format >= 2)
    return mistake(
      yaml.placeOf(yaml.find(['format'])),
      'format',
      `This recipe has format ${format}, but this version of Quorate only reads format 1.`,
      'Update Quorate.',
    );
  if (yaml.map === null || ['format', 'databases', 'bootstrap'].some(has)) return null;
  const what = has('recipe')
    ? 'a lab file, not a recipe'
    : 'not a recipe: it has no `format`, `databases` or `bootstrap`';
  return mistake(yaml.placeOf(yaml.map), '', `This is ${what}.`, example);
}
