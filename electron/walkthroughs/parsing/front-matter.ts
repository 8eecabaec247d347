import type { Yaml } from 'mdast';
import * as v from 'valibot';
import { readAmount } from '../../../shared/amounts/read-amount.ts';
import type { TextPosition } from '../../../shared/errors.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { nodeLimitsOf, requestInput, type RequestInput } from '../../../shared/model/request.ts';
import type { LabNeeds } from '../../../shared/walkthrough/walkthrough.ts';
import { asTyped, wholeNumberOr } from '../../files/typed-values.ts';
import { YamlText } from '../../files/yaml-text.ts';
import { AllErrors } from '../../lib/all-errors.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { truthOf } from '../../requests/read-settings.ts';
import { findRecipe, isRecipePath, readRequest, type RequestContext } from '../../requests/request.ts';
import { nodeNames, whyNoNode } from './node-names.ts';
import type { Problems } from './problems.ts';

type Values = Readonly<Record<string, unknown>>;
type Recipes = RequestContext['recipes'];

const labKeys = ['recipe', 'nodes', 'memoryMiB', 'settings', 'then'] as const;
const isCount = (value: unknown) => /^\d+$/.test(String(value));
const isMap = (value: unknown): value is Values => typeof value === 'object' && value !== null && !Array.isArray(value);

/** The keys of a walkthrough, each with a test of its value. It tells a misspelt key from one of another program: `node: 5`, but not `notes: …`. */
const keys: Readonly<Record<string, (value: unknown) => boolean>> = {
  title: (value) => typeof value === 'string',
  minutes: isCount,
  recipe: (value) => typeof value === 'string',
  nodes: isCount,
  node: (value) => String(value).startsWith('node-'),
  memoryMiB: isCount,
  settings: isMap,
  then: (value) => Array.isArray(value) && value.some(isMap),
  find: isMap,
  learned: Array.isArray,
};

/** Longest time a walkthrough can take, in minutes. */
const mostMinutes = 600;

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
 * Reads the lines between `---` at the top of a walkthrough: its title, how long it takes, and the lab it needs with the keys of a lab file.
 * Keys of other programs are skipped. Returns null if the recipe is not known, which is always reported as a mistake.
 */
export function readFrontMatter(yaml: Yaml | undefined, recipes: Recipes, problems: Problems): FrontMatter | null {
  if (yaml === undefined) {
    problems.add(undefined, 'The file must begin with `---`, `title`, `minutes`, `recipe` and another `---`.');
    return null;
  }
  const first = yaml.position?.start.line ?? 1;
  const source = readYaml(yaml.value, first + 1, problems);
  if (source === null) return null;
  /** The place of a value, or of the line before them all. */
  const placeOf = (...path: readonly string[]) => {
    const part = source.find(path) ?? source.find(path.slice(0, 1));
    return part === undefined ? { line: first, column: 1 } : source.placeOf(part);
  };
  if (source.map === null) {
    problems.add(placeOf('?'), 'The lines between `---` must be `key: value`.');
    return null;
  }
  const values = valuesOf(source);
  const add = (key: string, message: string, fix?: string) => problems.add(placeOf(...key.split('.')), message, fix);
  // With the recipe that was probably meant, the mistakes in the steps are found at the same time.
  const named = String(values['recipe']);
  const meant = isRecipePath(named) ? null : didYouMean(named, [...recipes.keys()]);
  // `readNeeds` reports why it is not found.
  const recipe = (new AllErrors().of(() => findRecipe(named, { recipes }), undefined) ?? recipes.get(meant ?? ''))
    ?.info;
  checkKeys(values, recipe, add, (key, ...why) => problems.warn(placeOf(key), ...why));
  const title = oneLine(values['title']);
  if (title === null) add('title', '`title` is missing.');
  const time = readAmount(String(values['minutes'] ?? ''), {
    unit: 'min',
    min: 0.01,
    max: mostMinutes,
    fractions: true,
  });
  if ('why' in time) add('minutes', `\`minutes\` ${time.why}.`, time.fix);
  const minutes = 'value' in time ? time.value : 1;
  if (values['recipe'] === undefined) {
    add('recipe', '`recipe` is missing.', `Available: ${[...recipes.keys()].join(', ')}.`);
    return null;
  }
  const errors = new AllErrors();
  const read = errors.of(() => readNeeds(values, recipes), null);
  for (const { field = '', message, fix, reason } of errors.all)
    add(field, message, reason === 'no-machines' ? 'Add the line `on: vm`.' : fix);
  if (recipe === undefined) return null;
  const needs = read ?? { recipe: recipe.kind, nodes: nodesOf(values['nodes'], recipe) };
  const find = readFind(values['find'], add);
  const nodes = [...nodeNames(needs.nodes), ...Object.keys(find).map((name) => `$${name}`)];
  const nodeKey = Object.keys(values).find((key) => /^(?:default[-_]?)?node$/i.test(key) && !isCount(values[key]));
  const node = nodeKey === undefined ? null : String(values[nodeKey]);
  const whyNot = node === null ? null : whyNoNode(node, { nodes, recipe });
  if (whyNot !== null) add(nodeKey ?? '', ...whyNot);
  return {
    title: title ?? '',
    minutes,
    summary: oneLine(values['summary']),
    needs,
    recipe,
    defaultNode: whyNot === null ? node : 'node-1',
    find,
    learned: readLearned(values['learned'], add),
    placeOf,
  };
}

/** Null if a mistake leaves open which lab is meant. One in a text for readers does not. */
function readYaml(text: string, firstLine: number, problems: Problems): YamlText | null {
  const source = new YamlText(text, { firstLine });
  if (source.faults.length === 0) return source;
  for (const { at, message, fix } of source.faults) problems.add(at, message, fix);
  const rest = new YamlText(text.replaceAll(/^(title|summary|description):.*/gm, '$1: text'), { firstLine });
  return rest.faults.length === 0 ? rest : null;
}

/** As they were typed. Only those that are always numbers become numbers. */
function valuesOf({ map }: YamlText): Values {
  const typed = Object.entries(asTyped(map) as Values);
  return Object.fromEntries(typed.map(([key, value]) => [key, keys[key] === isCount ? wholeNumberOr(value) : value]));
}

/** The size of a lab that has a mistake. */
const nodesOf = (value: unknown, recipe: RecipeInfo) =>
  isCount(value) && Number(value) > 0 && Number(value) <= nodeLimitsOf(recipe).max
    ? Number(value)
    : recipe.defaultNodes;

type AddAt = (key: string, message: string, fix?: string) => void;

function oneLine(value: unknown): string | null {
  const text = typeof value === 'string' || typeof value === 'number' ? String(value) : '';
  return text.trim() === '' ? null : text.replaceAll(/\s+/g, ' ').trim();
}

function checkKeys(values: Values, recipe: RecipeInfo | undefined, add: AddAt, warn: AddAt): void {
  for (const [key, value] of Object.entries(values)) {
    if (Object.hasOwn(keys, key) && !(key === 'node' && isCount(value))) continue;
    const missing = Object.keys(keys).filter((one) => one !== key && !(one in values) && keys[one]?.(value) === true);
    const near = /^(?:memory|mem|ram)$/i.test(key) ? 'memoryMiB' : didYouMean(key, missing);
    const notOurs = `"${key}" is not a key of a walkthrough.`;
    if (near !== null) add(key, notOurs, `Did you mean "${near}"?`);
    else if (key === 'node') add(key, '`node` is the node on which commands run, e.g. `node-1`.');
    else if (recipe?.parameters.some((parameter) => parameter.key === key) === true)
      warn(key, `${notOurs} It has no effect here.`, 'To set it for the lab, move it below `settings`.');
    else if (key === 'on' && value !== 'vm')
      add(key, 'A walkthrough cannot choose where its lab runs, except with `on: vm`.');
  }
}

/** @throws LabError 'input/*' with everything that is wrong */
function readNeeds(values: Values, recipes: Recipes): LabNeeds {
  const given = labKeys.flatMap((key) => (values[key] === undefined ? [] : [[key, values[key]] as const]));
  const place = values['on'] === 'vm' || truthOf(String(values['vm'])) === 'true' ? { on: 'vm' } : {};
  const asked = { ...Object.fromEntries(given), ...place };
  // What has the wrong type is refused there.
  const { recipe, recipeVersion, nodes, memoryMiB, settings } = readRequest(asked as RequestInput, {
    recipes,
    taken: [],
  });
  const input = v.parse(requestInput, asked);
  const version = isRecipePath(input.recipe) && recipeVersion !== undefined ? { recipeVersion } : {};
  const named = Object.keys(input.settings ?? {}).map((key) => [key, settings[key] ?? ''] as const);
  return {
    ...input,
    recipe,
    ...version,
    nodes,
    ...(input.memoryMiB === undefined ? {} : { memoryMiB }),
    ...(input.settings === undefined ? {} : { settings: Object.fromEntries(named) }),
  };
}

function readFind(value: unknown, add: AddAt): FrontMatter['find'] {
  if (value === undefined) return {};
  if (!isMap(value)) add('find', '`find` must be lines such as `leader: databases.nb.quorum.leader`.');
  const found = Object.entries(isMap(value) ? value : {}).flatMap(([name, path]) => {
    if (!/^[A-Za-z_]\w*$/.test(name) || name === 'lab')
      add(`find.${name}`, `"${name}" cannot be the name of a node.`, 'Use letters, digits and `_`, but not `lab`.');
    else if (typeof path === 'string') return [[name, path] as const];
    else add(`find.${name}`, `"${name}" needs a field, e.g. \`databases.nb.quorum.leader\`.`);
    return [];
  });
  return Object.fromEntries(found);
}

function readLearned(value: unknown, add: AddAt): readonly string[] {
  if (value === undefined) return [];
  const sentences = Array.isArray(value) ? value.map(oneLine) : [null];
  if (sentences.includes(null))
    add(
      'learned',
      '`learned` must be a list of sentences.',
      'Begin each with `- `, and put one with a colon in quotes.',
    );
  return sentences.filter((sentence) => sentence !== null);
}
