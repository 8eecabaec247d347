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
import { buildLabFile, locateRequestErrors } from '../../../core/requests/lab-file.ts';
import { findRecipe, isRecipePath, readRequest, type RequestContext } from '../../../core/requests/request.ts';
import { frontMatterShape, defaultNodeKeyPattern } from './front-matter-keys.ts';
import { listNumberedNodeNames, validateNodeName } from './node-names.ts';
import type { ProblemCollector } from './problems.ts';

type Values = typeof frontMatterShape.placeholder;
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
  /** The `find` entries: for each variable, the path in the lab's view that yields its node. */
  readonly find: Readonly<Record<string, string>>;
  readonly learned: readonly string[];
  /**
   * Returns the position of a value in the file, e.g. `findPosition('find', 'leader')` for the key `leader` under
   * `find`.
   */
  findPosition(...path: readonly string[]): TextPosition;
}

/**
 * Parses the front matter, the YAML between the `---` lines at the top of a walkthrough: its title, its duration, and
 * the lab that it needs, in the keys of a lab file. Keys of other programs are skipped. Returns null if the front
 * matter is missing or unreadable, or if its recipe is unknown. Each of these is reported as a validation error.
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
  const { value: values, findings } = checkYaml(source, frontMatterShape);
  const frontMatter = values && buildFrontMatter(values, findings, recipes, problems);
  for (const { at, message, fix } of findings.errors) problems.add(at, message, fix);
  for (const { at, message, fix } of findings.warnings) problems.warn(at, message, fix);
  return frontMatter;
}

/**
 * Builds the front matter from its parsed values, and validates the lab that it describes. After an error it continues
 * with a best guess, so that the steps can still be validated. Returns null if no recipe can be determined.
 */
function buildFrontMatter(
  values: Values,
  findings: ValidationFindings,
  recipes: Recipes,
  problems: ProblemCollector,
): FrontMatter | null {
  const { title, minutes, summary, find, learned, on, vm, nodes: nodeCount, memoryMiB, settings, then } = values;
  const file = buildLabFile({ recipe: values.recipe, nodes: nodeCount, memoryMiB, settings, then }, findings);
  if (file.input === null) return null;
  const input = { ...file.input, ...(on === 'vm' || vm === true ? { on: 'vm' } : {}) };
  const errors = new ErrorCollector();
  // Null if `readNeeds` throws; `errors` then has the reasons.
  const validNeeds = errors.attempt(() => readNeeds(input, recipes), null);
  for (const { at = findings.getPosition([]), message, fix, reason } of locateRequestErrors(file, errors.all))
    problems.add(at, message, reason === 'no-machines' ? 'Add the line `on: vm`.' : fix);
  const recipe = findIntendedRecipe(input.recipe, recipes);
  if (recipe === undefined) return null;
  warnOfSkippedKeys(findings, recipe);
  const needs = validNeeds ?? { recipe: recipe.kind, nodes: guessNodeCount(nodeCount, recipe) };
  // All names that can stand for a node: `node-1` and so on, and the `find` variables such as `$leader`.
  const nodes = [...listNumberedNodeNames(needs.nodes), ...Object.keys(find).map((name) => `$${name}`)];
  const defaultNode = readDefaultNode(values.node, findings, { nodes, recipe });
  const findPosition = (...path: readonly string[]) => findings.getValuePosition(path);
  // `wasRead` is false for a value that could not be parsed, and has been replaced by a placeholder.
  const findEntries = Object.entries(find).filter(([name]) => findings.wasRead(['find', name]));
  return {
    title,
    minutes,
    summary,
    needs,
    recipe,
    defaultNode,
    find: Object.fromEntries(findEntries),
    learned,
    findPosition,
  };
}

/**
 * Parses the YAML and reports its syntax errors. Returns null if the errors leave it unclear which lab is meant. An
 * error in the title, summary or description does not affect the lab, so the text is parsed again with those values
 * replaced.
 */
function readYaml(text: string, firstLine: number, problems: ProblemCollector): YamlText | null {
  const source = new YamlText(text, { firstLine });
  if (source.faults.length === 0) return source;
  for (const { at, message, fix } of source.faults) problems.add(at, message, fix);
  const withoutProse = new YamlText(text.replaceAll(/^(title|summary|description):.*/gm, '$1: text'), { firstLine });
  return withoutProse.faults.length === 0 ? withoutProse : null;
}

/**
 * Finds the named recipe, or else the one that was probably meant, so that the steps can be validated in the same pass.
 * `readNeeds` reports the unknown name.
 */
function findIntendedRecipe(name: string, recipes: Recipes): RecipeInfo | undefined {
  const similarName = isRecipePath(name) ? null : didYouMean(name, [...recipes.keys()]);
  const namedRecipe = new ErrorCollector().attempt(() => findRecipe(name, { recipes }), undefined);
  return (namedRecipe ?? recipes.get(similarName ?? ''))?.info;
}

/** Returns the number of nodes to assume for a lab whose description is invalid. */
const guessNodeCount = (value: Values['nodes'], recipe: RecipeInfo) =>
  typeof value === 'number' && Number.isInteger(value) && value > 0 && value <= getNodeLimits(recipe).max
    ? value
    : recipe.defaultNodes;

/** Validates the key `node`, the node on which commands run by default. Returns null if the key is absent. */
function readDefaultNode(
  node: string | null,
  findings: ValidationFindings,
  lab: Parameters<typeof validateNodeName>[1],
): string | null {
  if (node === null) return null;
  // The key as the author spelt it, e.g. `defaultNode`, for the position of an error.
  const key = findings.has(['node'])
    ? 'node'
    : (findings.listKeys([]).find((one) => defaultNodeKeyPattern.test(one)) ?? 'node');
  const problem = /^\d+$/.test(node)
    ? (['`node` is the node on which commands run, e.g. `node-1`.', 'Did you mean "nodes"?'] as const)
    : validateNodeName(node, lab);
  if (problem === null) return node;
  // The offset 0 places the error at the start of the value.
  if (findings.wasRead(['node'])) findings.refuse([key], problem, 0);
  // Go on with a valid node, so that the commands cause no further errors.
  return 'node-1';
}

/**
 * Warns of unknown keys that look like a setting or a misspelt `summary`. They are not errors, because they could
 * belong to another program.
 */
function warnOfSkippedKeys(findings: ValidationFindings, recipe: RecipeInfo): void {
  for (const key of findings.listKeys([]).filter((one) => !Object.hasOwn(frontMatterShape.placeholder, one))) {
    const message = `"${key}" is not a key of ${frontMatterShape.description}. It has no effect here.`;
    if (recipe.parameters.some((parameter) => parameter.key === key))
      findings.warn([key], [message, 'To set it for the lab, move it below `settings`.']);
    else if (!findings.has(['summary']) && didYouMean(key, ['summary']) !== null)
      findings.warn([key], [message, 'Did you mean "summary"?']);
  }
}

/**
 * Validates the lab that the walkthrough needs, and returns it with the recipe, node count and given settings in their
 * validated form. Only a recipe that is given as a folder's path gets a `recipeVersion`.
 * @throws LabError 'input/*' with all validation errors
 */
function readNeeds(input: RequestInput, recipes: Recipes): LabNeeds {
  const { recipe, recipeVersion, nodes, settings } = readRequest(input, { recipes, takenNames: [] });
  const version = isRecipePath(input.recipe) && recipeVersion !== undefined ? { recipeVersion } : {};
  const givenSettings = Object.keys(input.settings ?? {}).map((key) => [key, settings[key] ?? ''] as const);
  return {
    ...input,
    recipe,
    ...version,
    nodes,
    ...(input.settings === undefined ? {} : { settings: Object.fromEntries(givenSettings) }),
  };
}
