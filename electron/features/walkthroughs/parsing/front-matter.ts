import type { Yaml } from 'mdast';
import type { TextPosition } from '../../../../shared/errors.ts';
import type { RecipeInfo } from '../../../../shared/model/recipe.ts';
import { nodeLimitsOf, type RequestInput } from '../../../../shared/model/request.ts';
import type { LabNeeds } from '../../../../shared/walkthrough/walkthrough.ts';
import { checkYaml } from '../../../lib/files/shape/check-yaml.ts';
import type { Findings } from '../../../lib/files/shape/findings.ts';
import { YamlText } from '../../../lib/files/yaml-text.ts';
import { AllErrors } from '../../../lib/all-errors.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import { labFileIn, laterMistakes } from '../../../core/requests/lab-file.ts';
import { findRecipe, isRecipePath, readRequest, type RequestContext } from '../../../core/requests/request.ts';
import { frontMatterShape, nodeKey } from './front-matter-keys.ts';
import { nodeNames, whyNoNode } from './node-names.ts';
import type { Problems } from './problems.ts';

type Values = typeof frontMatterShape.blank;
type Recipes = RequestContext['recipes'];

export interface FrontMatter {
  readonly title: string;
  readonly minutes: number;
  /** Null if the text has to provide it. */
  readonly summary: string | null;
  readonly needs: LabNeeds;
  readonly recipe: RecipeInfo;
  readonly defaultNode: string | null;
  /** Paths of conditions, by the names that stand for their nodes. */
  readonly find: Readonly<Record<string, string>>;
  readonly learned: readonly string[];
  /** Where a value stands, e.g. that of `find`, `leader`. */
  placeOf(...path: readonly string[]): TextPosition;
}

/**
 * Reads the lines between `---` at the top of a walkthrough: its title, how long it takes, and the lab it needs with
 * the keys of a lab file. Keys of other programs are skipped. Returns null if the recipe is not known, which is always
 * reported as a mistake.
 */
export function readFrontMatter(yaml: Yaml | undefined, recipes: Recipes, problems: Problems): FrontMatter | null {
  if (yaml === undefined) {
    problems.add(undefined, 'The file must begin with `---`, `title`, `minutes`, `recipe` and another `---`.');
    return null;
  }
  const first = yaml.position?.start.line ?? 1;
  const source = readYaml(yaml.value, first + 1, problems);
  if (source === null) return null;
  const { value: values, found } = checkYaml(source, frontMatterShape);
  const front = values && withLab(values, found, recipes, problems);
  for (const { at, message, fix } of found.mistakes) problems.add(at, message, fix);
  for (const { at, message, fix } of found.warnings) problems.warn(at, message, fix);
  return front;
}

function withLab(values: Values, found: Findings, recipes: Recipes, problems: Problems): FrontMatter | null {
  const { title, minutes, summary, find, learned, on, vm, nodes: count, memoryMiB, settings, then } = values;
  const file = labFileIn({ recipe: values.recipe, nodes: count, memoryMiB, settings, then }, found);
  if (file.input === null) return null;
  const input = { ...file.input, ...(on === 'vm' || vm === true ? { on: 'vm' } : {}) };
  const errors = new AllErrors();
  const read = errors.of(() => readNeeds(input, recipes), null);
  for (const { at = found.placeOf([]), message, fix, reason } of laterMistakes(file, errors.all))
    problems.add(at, message, reason === 'no-machines' ? 'Add the line `on: vm`.' : fix);
  const recipe = recipeMeant(input.recipe, recipes);
  if (recipe === undefined) return null;
  warnOfSkippedKeys(found, recipe);
  const needs = read ?? { recipe: recipe.kind, nodes: nodesOf(count, recipe) };
  const nodes = [...nodeNames(needs.nodes), ...Object.keys(find).map((name) => `$${name}`)];
  const defaultNode = defaultNodeOf(values.node, found, { nodes, recipe });
  const placeOf = (...path: readonly string[]) => found.placeOfValue(path);
  const named = Object.entries(find).filter(([name]) => found.wasRead(['find', name]));
  return { title, minutes, summary, needs, recipe, defaultNode, find: Object.fromEntries(named), learned, placeOf };
}

/** Null if a mistake leaves open which lab is meant. One in a text for readers does not. */
function readYaml(text: string, firstLine: number, problems: Problems): YamlText | null {
  const source = new YamlText(text, { firstLine });
  if (source.faults.length === 0) return source;
  for (const { at, message, fix } of source.faults) problems.add(at, message, fix);
  const rest = new YamlText(text.replaceAll(/^(title|summary|description):.*/gm, '$1: text'), { firstLine });
  return rest.faults.length === 0 ? rest : null;
}

/**
 * With the recipe that was probably meant, the mistakes in the steps are found at the same time. `readNeeds` reports
 * why it is not found.
 */
function recipeMeant(name: string, recipes: Recipes): RecipeInfo | undefined {
  const meant = isRecipePath(name) ? null : didYouMean(name, [...recipes.keys()]);
  return (new AllErrors().of(() => findRecipe(name, { recipes }), undefined) ?? recipes.get(meant ?? ''))?.info;
}

/** The size of a lab that has a mistake. */
const nodesOf = (value: Values['nodes'], recipe: RecipeInfo) =>
  typeof value === 'number' && Number.isInteger(value) && value > 0 && value <= nodeLimitsOf(recipe).max
    ? value
    : recipe.defaultNodes;

function defaultNodeOf(node: string | null, found: Findings, lab: Parameters<typeof whyNoNode>[1]): string | null {
  if (node === null) return null;
  const key = found.has(['node']) ? 'node' : (found.keysAt([]).find((one) => nodeKey.test(one)) ?? 'node');
  const why = /^\d+$/.test(node)
    ? (['`node` is the node on which commands run, e.g. `node-1`.', 'Did you mean "nodes"?'] as const)
    : whyNoNode(node, lab);
  if (why === null) return node;
  if (found.wasRead(['node'])) found.refuse([key], why, 0);
  return 'node-1';
}

/** These could be keys of another program, so they are no mistakes. */
function warnOfSkippedKeys(found: Findings, recipe: RecipeInfo): void {
  for (const key of found.keysAt([]).filter((one) => !Object.hasOwn(frontMatterShape.blank, one))) {
    const notOurs = `"${key}" is not a key of ${frontMatterShape.what}. It has no effect here.`;
    if (recipe.parameters.some((parameter) => parameter.key === key))
      found.warn([key], [notOurs, 'To set it for the lab, move it below `settings`.']);
    else if (!found.has(['summary']) && didYouMean(key, ['summary']) !== null)
      found.warn([key], [notOurs, 'Did you mean "summary"?']);
  }
}

/** @throws LabError 'input/*' with everything that is wrong */
function readNeeds(input: RequestInput, recipes: Recipes): LabNeeds {
  const { recipe, recipeVersion, nodes, settings } = readRequest(input, { recipes, taken: [] });
  const version = isRecipePath(input.recipe) && recipeVersion !== undefined ? { recipeVersion } : {};
  const named = Object.keys(input.settings ?? {}).map((key) => [key, settings[key] ?? ''] as const);
  return {
    ...input,
    recipe,
    ...version,
    nodes,
    ...(input.settings === undefined ? {} : { settings: Object.fromEntries(named) }),
  };
}
