import { genericWarnings } from '../../../../shared/model/warning-codes.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import { parseCheckCondition, type PathSegment, type ViewCondition } from '../checks/conditions.ts';
import { isAuxiliaryName } from './node-names.ts';
import type { ParseContext } from './parse-context.ts';
import { conditionFields, type ConditionFields } from '../checks/view-facts.ts';

/** What is known about a walkthrough's lab before it is deployed. */
export type ExpectedLab = Pick<ParseContext, 'nodes' | 'recipe' | 'recipes'>;

type PathProblem = readonly [message: string, fix: string];

/**
 * The keys of `quorate inspect` that conditions cannot use, because they do not follow from the state of a lab alone.
 */
const forbiddenRootKeys = ['repairs', 'followUps', 'recipe'];

/**
 * Validates the path of a check's condition when a walkthrough is parsed. In a path such as
 * `databases.nb.quorum.leader`, each segment names a field, except that a segment after a list (`databases`) names one
 * of its items (`nb`). Returns a problem if the path names a field that does not exist, or a node, database or warning
 * that the lab cannot have. Otherwise returns null.
 */
export function validateConditionPath({ path, comparison }: ViewCondition, lab: ExpectedLab): PathProblem | null {
  const root = path[0]?.name ?? '';
  if (forbiddenRootKeys.includes(root))
    return [
      `Conditions cannot use "${root}".`,
      'Ask for the state of the lab, e.g. `verdict.healthy` or `warnings = 0`.',
    ];
  return validateFieldPath(path, conditionFields, { comparison, lab });
}

/** What stays the same for all segments of a path. */
interface PathContext {
  readonly comparison: ViewCondition['comparison'];
  readonly lab: ExpectedLab;
}

/**
 * Validates the rest of a path, whose first segment names a field.
 * @param fields the fields that it can name, or null if the previous segment named a plain value, which has none
 */
function validateFieldPath(
  [segment, ...rest]: readonly PathSegment[],
  fields: ConditionFields | null,
  context: PathContext,
): PathProblem | null {
  if (segment === undefined) return null;
  const { name } = segment;
  if (fields === null) return [`"${name}" is part of a plain value.`, 'Remove it.'];
  // The schema of a field is `{ items }` for a list, `{ fields }` for an object, and otherwise the name of a type.
  const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
  if (field === undefined) return describeUnknownName(name, Object.keys(fields), 'There is no field');
  // A field of the type `any` can have arbitrary keys, so the rest of the path cannot be checked.
  if (field === 'any') return null;
  if (typeof field === 'object' && 'items' in field)
    return validateListFilters(segment, field.items) ?? validatePathAfterList(name, field.items, rest, context);
  const nestedFields = typeof field === 'object' ? field.fields : null;
  return validateNoFilters(segment) ?? validateFieldPath(rest, nestedFields, context);
}

/**
 * Validates the rest of a path after a list. Either its first segment names an item (`members.node-2`), or the path has
 * ended and a comparison is about the number of items (`members = 3`).
 */
function validatePathAfterList(
  listName: string,
  itemFields: ConditionFields,
  [item, ...rest]: readonly PathSegment[],
  context: PathContext,
): PathProblem | null {
  const { comparison, lab } = context;
  if (item !== undefined)
    return (
      validateItemName(listName, item.name, itemFields, lab) ??
      validateNoFilters(item) ??
      validateFieldPath(rest, itemFields, context)
    );
  if (comparison === null || /^\d+$/.test(comparison.value)) return null;
  return [`"${listName}" is a list, so it can only be compared with a number of items.`, `E.g. \`${listName} = 3\`.`];
}

/** Validates that each filter of a list, such as `[status=ONLINE]`, names a field of its items. */
function validateListFilters({ name, filters }: PathSegment, itemFields: ConditionFields): PathProblem | null {
  const unknownFilter = filters.find(({ key }) => !Object.hasOwn(itemFields, key));
  if (unknownFilter === undefined) return null;
  return describeUnknownName(unknownFilter.key, Object.keys(itemFields), `"${name}" has no field`);
}

function validateNoFilters({ name, filters }: PathSegment): PathProblem | null {
  if (filters.length === 0) return null;
  return [
    `"${name}" is not a list, so it cannot have a filter.`,
    'Compare a field, e.g. `nodes.node-1.state = stopped`.',
  ];
}

/** Validates the name of a list item in a path. @param fields the fields of the list's items */
function validateItemName(
  listName: string,
  name: string,
  fields: ConditionFields,
  lab: ExpectedLab,
): PathProblem | null {
  if (name === '*' || isAuxiliaryName(name, lab)) return null;
  if (listName === 'tunnels' || listName === 'links')
    return [
      `${listName === 'links' ? 'Links' : 'Tunnels'} have no names.`,
      `Use \`*\`, or a filter by one of these: ${Object.keys(fields).join(', ')}.`,
    ];
  const knownNames = listPossibleNames(listName, lab);
  return knownNames === null || knownNames.includes(name)
    ? null
    : describeUnknownName(name, knownNames, `"${listName}" has no`);
}

/**
 * The top-level fields that mark a piece of code as a condition. Others, such as `name` and `networks`, begin too much
 * code that is not one.
 */
const distinctiveFields = [
  'verdict',
  'nodes',
  'tunnels',
  'links',
  'members',
  'databases',
  'logical',
  'entities',
  'workloads',
  'warnings',
];

/**
 * Whether a piece of inline code is meant as a condition, even if it is invalid. A file name such as `config.yaml` is
 * not.
 */
export function looksLikeCondition(text: string): boolean {
  // Besides a path, a condition can be a command that must succeed on a node. It begins with a prompt that names the
  // node, e.g. `node-1$ true` or `$leader$ true`.
  if (/^(?:node-?\d+|\$\w+)\$ /.test(text)) return true;
  // The pattern has three parts:
  // - an optional negation, `not ` or `!`
  // - `root`: a word of at least four letters
  // - `rest`: more of a path (`.node-2`, `[status=ONLINE]`), or a comparison with a number (` = 0`)
  const [, root = '', rest = ''] = /^(?:not\s+|!)?([A-Za-z]{4,})([.[]\S.*|\s*[!=<>]=?\s*\d+)$/s.exec(text.trim()) ?? [];
  // `config` and `request` also begin ordinary code, so they only count in a valid comparison.
  if (root === 'config' || root === 'request') {
    const hasComparison = /\s[!=<>]/.test(rest);
    // The parser returns a string, its error message, if the condition is invalid.
    return hasComparison && typeof parseCheckCondition(text) !== 'string';
  }
  const isFileName = /^\.(?:md|txt|ya?ml|json|sh|conf|py|js|ts|csv|log)$/.test(rest);
  // `didYouMean` returns a field if `root` is that field exactly, or a misspelling of it.
  return didYouMean(root, distinctiveFields) !== null && !isFileName;
}

/** Returns the possible names of a list's items, or null if they are not known before the lab is deployed. */
function listPossibleNames(listName: string, lab: ExpectedLab): readonly string[] | null {
  const { nodes, recipe } = lab;
  if (recipe === null) return null;
  if (listName === 'nodes' || listName === 'replicas') return nodes;
  // A path can select a warning by its code, or by the node that it is about.
  if (listName === 'warnings') return [...listAllWarningCodes(lab), ...nodes];
  return listName === 'databases' ? recipe.databases.map(({ id }) => id) : null;
}

/**
 * Returns the warning codes of all recipes, not only the lab's: a walkthrough may check that a warning is absent even
 * if its lab cannot have it.
 */
export function listAllWarningCodes({ recipes }: ExpectedLab): readonly string[] {
  const warningTables = [genericWarnings, ...[...recipes.values()].map(({ info }) => info.warnings ?? {})];
  return [...new Set(warningTables.flatMap((table) => Object.keys(table)))].toSorted();
}

/**
 * Builds the message and the fix for an unknown name, e.g. `There is no field "x".` The fix suggests the most similar
 * known name, or else lists all.
 */
export function describeUnknownName(name: string, knownNames: readonly string[], messageStart: string): PathProblem {
  const suggestion = didYouMean(name, knownNames);
  return [
    `${messageStart} "${name}".`,
    suggestion === null ? `Available: ${knownNames.join(', ')}.` : `Did you mean "${suggestion}"?`,
  ];
}
