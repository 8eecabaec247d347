import type { TextPosition } from '../../../../shared/errors.ts';
import type { ValidationProblem } from '../../../../shared/walkthrough/walkthrough.ts';
import { normaliseLineEnds } from '../../../lib/files/decode-text.ts';
import { createValidationError, toSortedProblems, type ValidationError } from '../../../lib/files/validation-errors.ts';
import { YamlText } from '../../../lib/files/yaml-text.ts';
import { checkYaml } from '../../../lib/files/shape/check-yaml.ts';
import type { ValidationFindings } from '../../../lib/files/shape/findings.ts';
import { recipeShape } from './keys.ts';
import { maxRecipeFileBytes, type RecipeFile } from './recipe-file.ts';
import { checkConsistency } from './check-consistency.ts';
import { validateTests } from './test-cases.ts';
import type { YamlPath } from '../../../lib/files/shape/tree.ts';
import { checkCauses, validateTroubles, validateVariants } from './check-troubles.ts';

/** The result of reading a `recipe.yaml`. */
export interface RecipeFileResult {
  /** The recipe, or null if there are validation errors. */
  readonly recipe: RecipeFile | null;
  /** The validation errors, in the order of the file. */
  readonly problems: readonly ValidationProblem[];
  /** Warnings about things that the author probably did not intend. The recipe can still be used. */
  readonly warnings: readonly ValidationProblem[];
  /**
   * Returns the position in the file of a line of a script.
   * @param path the script's `RecipeScript.path`
   * @param line the line within the script, starting at 1
   */
  locateScriptLine(path: YamlPath, line: number): TextPosition;
}

/** Options for {@link readRecipeFile}. */
export interface ReadRecipeOptions {
  /** The names that the recipe must not have, e.g. those of built-in recipes. */
  readonly reservedNames?: readonly string[];
  /**
   * Further checks. They run even if there are validation errors, on a recipe with placeholders for the values that
   * could not be read.
   */
  readonly runExtraChecks?: (recipe: RecipeFile, findings: ValidationFindings) => void;
}

const fileStart = { line: 1, column: 1 };
/** The key path of an error that concerns the whole file. */
const wholeFile = '';

/**
 * Parses the text of a `recipe.yaml`, and validates its keys and their cross-references. It runs no script, and does
 * not throw. Existing labs store their recipe's text in their labels, so whatever this function accepts must stay
 * accepted. Stricter checks belong in `check-recipe-file.ts`.
 */
export function readRecipeFile(
  fileText: string,
  { reservedNames = [], runExtraChecks }: ReadRecipeOptions = {},
): RecipeFileResult {
  const text = normaliseLineEnds(fileText);
  const bytes = Buffer.byteLength(text);
  if (bytes > maxRecipeFileBytes) {
    const message = `The file has ${Math.ceil(bytes / 1024)} KiB, but at most ${maxRecipeFileBytes / 1024} are allowed.`;
    return toFailedResult([
      createValidationError(fileStart, wholeFile, message, 'Put long scripts into files that the Dockerfile copies.'),
    ]);
  }
  const yaml = new YamlText(text);
  const wrongFileError = detectWrongFile(yaml);
  if (wrongFileError !== null) return toFailedResult([wrongFileError]);
  // `findings` also collects the errors and warnings of all checks below.
  const { value: parsed, findings } = checkYaml(yaml, recipeShape);
  if (parsed === null) return toFailedResult(findings.errors);
  const startOfValue = 0;
  if (reservedNames.includes(parsed.name))
    findings.refuse(
      ['name'],
      [`Quorate has a recipe "${parsed.name}" itself.`, `Choose another name, e.g. \`my-${parsed.name}\`.`],
      startOfValue,
    );
  checkConsistency(parsed, findings);
  checkCauses(parsed, findings);
  const recipe = {
    ...parsed,
    tests: validateTests(parsed, findings),
    troubles: validateTroubles(parsed, findings),
    variants: validateVariants(parsed, findings),
  };
  runExtraChecks?.(recipe, findings);
  return {
    recipe: findings.errors.length === 0 ? recipe : null,
    problems: toSortedProblems(findings.errors),
    warnings: toSortedProblems(findings.warnings, 'warning'),
    locateScriptLine(path, line) {
      const scriptLines = findings.findLeaf(path)?.text.split('\n') ?? [];
      const linesBefore = scriptLines.slice(0, line - 1);
      const lineFeedCount = linesBefore.length;
      const offset = linesBefore.join('').length + lineFeedCount;
      return findings.getPosition(path, offset);
    },
  };
}

function toFailedResult(errors: readonly ValidationError[]): RecipeFileResult {
  return { recipe: null, problems: toSortedProblems(errors), warnings: [], locateScriptLine: () => fileStart };
}

/**
 * Returns a single error for a file that is not a recipe of format 1 at all, instead of one error for each of its keys.
 * Returns null otherwise.
 */
function detectWrongFile(yaml: YamlText): ValidationError | null {
  const exampleHint = 'The page "Your own recipes" of the manual has an example.';
  const hasKey = (key: string) => yaml.map?.has(key) === true;
  const format: unknown = yaml.map?.get('format');
  if (typeof format === 'number' && format >= 2)
    return createValidationError(
      yaml.getPosition(yaml.find(['format'])),
      'format',
      `This recipe has format ${format}, but this version of Quorate only reads format 1.`,
      'Update Quorate.',
    );
  // The schema check reports a file that is not a map, and the mistakes of one that looks like a recipe.
  if (yaml.map === null || ['format', 'databases', 'bootstrap'].some(hasKey)) return null;
  const fileDescription = hasKey('recipe')
    ? 'a lab file, not a recipe'
    : 'not a recipe: it has no `format`, `databases` or `bootstrap`';
  return createValidationError(yaml.getPosition(yaml.map), wholeFile, `This is ${fileDescription}.`, exampleHint);
}
