import type { Yaml } from 'mdast';
import type { TextPosition } from '../../../../shared/errors.ts';
import type { RecipeInfo } from '../../../../shared/model/recipe.ts';
import { getNodeLimits, type RequestInput } from '../../../../shared/model/request.ts';
import type { LabNeeds } from '../../../../shared/walkthrough/walkthrough.ts';
import { checkYaml } from '../../../lib/files/shape/check-yaml.ts';
import type { ValidationFindings } from '../../../lib/files/shape/findings.ts';
import { YamlText } from '../../../lib/files/yaml-text.ts';
import { ErrorCollector } from '../../../lib/error-collector.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import { buildLabFile, locateRequestErrors, type ParsedLabFile } from '../../../core/requests/lab-file.ts';
import { findRecipe, isRecipePath, readRequest, type RequestContext } from '../../../core/requests/request.ts';
import { frontMatterShape, defaultNodeKeyPattern } from './front-matter-keys.ts';
import { listNumberedNodeNames, validateNodeName } from './node-names.ts';
import type { ProblemCollector } from './problems.ts';
import { omitKeys } from '../../../../shared/omit-keys.ts';

/** The parsed values of all keys. A shape's `placeholder` is a dummy value of its type, so it has every known key. */
type FrontMatterValues = typeof frontMatterShape.placeholder;
type Recipes = RequestContext['recipes'];

/** The validated front matter of a walkthrough. */
export interface FrontMatter {
  readonly title: string;
  readonly minutes: number;
  /** The summary, or null if it is to be taken from the first paragraph. */
  readonly summary: string | null;
  readonly needs: LabNeeds;
  readonly recipe: RecipeInfo;
  readonly defaultNode: string | null;
  /** The entries under the key `find`. Each maps a variable to the path of a node's name in the lab's view. */
  readonly nodeVariablePaths: Readonly<Record<string, string>>;
  readonly learningOutcomes: readonly string[];
  /**
   * Returns the position of a value in the file, e.g. `findPosition('find', 'leader')` for the key `leader` under
   * `find`.
   */
  findPosition(...path: readonly string[]): TextPosition;
}

/**
 * Parses the front matter: the YAML between the `---` lines at the top of a walkthrough. It has the title, the
 * duration, and the required lab, which is described as in a lab file. Unknown keys are skipped. Reports a problem and
 * returns null if the front matter is missing or unreadable, or if its recipe is unknown.
 */
export function parseFrontMatter(
  yaml: Yaml | undefined,
  recipes: Recipes,
  problems: ProblemCollector,
): FrontMatter | null {
  if (yaml === undefined) {
    problems.add(undefined, 'The file must begin with `---`, `title`, `minutes`, `recipe` and another `---`.');
    return null;
  }
  const firstLine = yaml.position?.start.line ?? 1;
  const source = readYaml(yaml.value, firstLine + 1, problems);
  if (source === null) return null;
  const { value: values, findings: yamlFindings } = checkYaml(source, frontMatterShape);
  const frontMatter = values && buildFrontMatter(values, yamlFindings, recipes, problems);
  for (const { at, message, fix } of yamlFindings.errors) problems.add(at, message, fix);
  for (const { at, message, fix } of yamlFindings.warnings) problems.warn(at, message, fix);
  return frontMatter;
}

/**
 * Builds the front matter from its parsed values, and validates the lab that it describes. After an error it continues
 * with a best guess, so that the steps can still be validated. Returns null if no recipe can be determined.
 * @param yamlFindings the result of checking the YAML against its shape. It locates the keys, with `[]` as the path of
 *   the top level. It also collects further errors (`refuse`) and warnings, which the caller copies into `problems`
 */
function buildFrontMatter(
  values: FrontMatterValues,
  yamlFindings: ValidationFindings,
  recipes: Recipes,
  problems: ProblemCollector,
): FrontMatter | null {
  const { title, minutes, summary, find, learned, on, vm, nodes: nodeCount, zones, memoryMiB, settings, then } = values;
  const labFile = buildLabFile(
    { recipe: values.recipe, nodes: nodeCount, zones, memoryMiB, settings, then },
    yamlFindings,
  );
  if (labFile.input === null) return null;
  const needsVms = on === 'vm' || vm === true;
  const input = { ...labFile.input, ...(needsVms ? { on: 'vm' } : {}) };
  const validNeeds = validateAndReportLab(input, labFile, { recipes, yamlFindings, problems });
  const recipe = findIntendedRecipe(input.recipe, recipes);
  if (recipe === undefined) return null;
  warnOfSkippedKeys(yamlFindings, recipe);
  const needs = validNeeds ?? { recipe: recipe.kind, nodes: guessNodeCount(nodeCount, recipe) };
  // All names that can stand for a node: `node-1` and so on, and the `find` variables such as `$leader`.
  const nodes = [...listNumberedNodeNames(needs.nodes), ...Object.keys(find).map((name) => `$${name}`)];
  const defaultNode = readDefaultNode(values.node, yamlFindings, { nodes, recipe });
  const findPosition = (...path: readonly string[]) => yamlFindings.getValuePosition(path);
  // Skip the entries that were invalid, and so only have a dummy value.
  const parsedVariablePaths = Object.entries(find).filter(([name]) => yamlFindings.isValueValid(['find', name]));
  return {
    title,
    minutes,
    summary,
    needs,
    recipe,
    defaultNode,
    nodeVariablePaths: Object.fromEntries(parsedVariablePaths),
    learningOutcomes: learned,
    findPosition,
  };
}

/**
 * Validates the lab as a deploy would, and reports each error at the key that has caused it. Returns null if there are
 * errors.
 * @param labFile knows the positions of the lab's keys
 */
function validateAndReportLab(
  input: RequestInput,
  labFile: ParsedLabFile,
  context: {
    readonly recipes: Recipes;
    readonly yamlFindings: ValidationFindings;
    readonly problems: ProblemCollector;
  },
): LabNeeds | null {
  const { recipes, yamlFindings, problems } = context;
  const thrownErrors = new ErrorCollector();
  const validNeeds = thrownErrors.attempt(() => validateLabNeeds(input, recipes), /* fallback */ null);
  const locatedErrors = locateRequestErrors(labFile, thrownErrors.all);
  for (const { at = yamlFindings.getPosition([]), message, fix, reason } of locatedErrors) {
    // The fix of this error names the command line option `--on vm`, which is of no use in a file.
    const lacksVirtualMachines = reason === 'no-machines';
    problems.add(at, message, lacksVirtualMachines ? 'Add the line `on: vm`.' : fix);
  }
  return validNeeds;
}

/**
 * Parses the YAML and reports its syntax errors. Returns null if there is one outside the title, summary and
 * description. Errors in those three do not affect the lab, so the text is parsed again with dummy values for them.
 */
function readYaml(text: string, firstLine: number, problems: ProblemCollector): YamlText | null {
  const source = new YamlText(text, { firstLine });
  if (source.syntaxErrors.length === 0) return source;
  for (const { position, message, fix } of source.syntaxErrors) problems.add(position, message, fix);
  const withoutProse = new YamlText(text.replaceAll(/^(title|summary|description):.*/gm, '$1: text'), { firstLine });
  return withoutProse.syntaxErrors.length === 0 ? withoutProse : null;
}

/**
 * Finds the named recipe, or else the one that was probably meant, so that the steps can still be validated. Does not
 * report an unknown name, since `validateLabNeeds` does.
 */
function findIntendedRecipe(name: string, recipes: Recipes): RecipeInfo | undefined {
  const similarName = isRecipePath(name) ? null : didYouMean(name, [...recipes.keys()]);
  // `findRecipe` throws for an unknown name. The collector only serves to discard that error.
  const namedRecipe = new ErrorCollector().attempt(() => findRecipe(name, { recipes }), undefined);
  return (namedRecipe ?? recipes.get(similarName ?? ''))?.info;
}

/** Returns the number of nodes to assume for a lab whose description is invalid. */
const guessNodeCount = (value: FrontMatterValues['nodes'], recipe: RecipeInfo) =>
  typeof value === 'number' && Number.isInteger(value) && value > 0 && value <= getNodeLimits(recipe).max
    ? value
    : recipe.defaultNodes;

/** Validates the key `node`, the node on which commands run by default. Returns null if the key is absent. */
function readDefaultNode(
  node: string | null,
  yamlFindings: ValidationFindings,
  lab: Parameters<typeof validateNodeName>[1],
): string | null {
  if (node === null) return null;
  // The key can also be spelt in other ways, e.g. `defaultNode`. The position of an error needs the author's spelling.
  const key = yamlFindings.hasKey(['node'])
    ? 'node'
    : (yamlFindings.listKeys([]).find((one) => defaultNodeKeyPattern.test(one)) ?? 'node');
  const looksLikeNodeCount = /^\d+$/.test(node);
  const problem = looksLikeNodeCount
    ? (['`node` is the node on which commands run, e.g. `node-1`.', 'Did you mean "nodes"?'] as const)
    : validateNodeName(node, lab);
  if (problem === null) return node;
  const offsetInValue = 0;
  if (yamlFindings.isValueValid(['node'])) yamlFindings.refuse([key], problem, offsetInValue);
  // Go on with a valid node, so that the commands cause no further errors.
  return 'node-1';
}

/**
 * Warns of unknown keys that look like a setting or a misspelt `summary`. They are not errors, because they could
 * belong to another program.
 */
function warnOfSkippedKeys(yamlFindings: ValidationFindings, recipe: RecipeInfo): void {
  for (const key of yamlFindings.listKeys([]).filter((one) => !Object.hasOwn(frontMatterShape.placeholder, one))) {
    const message = `"${key}" is not a key of ${frontMatterShape.description}. It has no effect here.`;
    if (recipe.parameters.some((parameter) => parameter.key === key))
      yamlFindings.warn([key], [message, 'To set it for the lab, move it below `settings`.']);
    else if (!yamlFindings.hasKey(['summary']) && didYouMean(key, ['summary']) !== null)
      yamlFindings.warn([key], [message, 'Did you mean "summary"?']);
  }
}

/**
 * Validates the lab that the walkthrough needs. Returns the input with its recipe, node count and settings normalised,
 * but without the defaults of settings that the author has not given. Adds a `recipeVersion` only if the recipe is the
 * path of a folder.
 * @throws LabError 'input/*' with all validation errors
 */
function validateLabNeeds(input: RequestInput, recipes: Recipes): LabNeeds {
  const { recipe, recipeVersion, nodes, zones, settings } = readRequest(input, { recipes, takenNames: [] });
  const version = isRecipePath(input.recipe) && recipeVersion !== undefined ? { recipeVersion } : {};
  const otherKeys: Omit<RequestInput, 'zones'> = omitKeys(input, 'zones');
  const givenSettings = Object.keys(input.settings ?? {}).map((key) => [key, settings[key] ?? ''] as const);
  return {
    ...otherKeys,
    recipe,
    ...version,
    nodes,
    ...(zones && { zones }),
    ...(input.settings === undefined ? {} : { settings: Object.fromEntries(givenSettings) }),
  };
}
