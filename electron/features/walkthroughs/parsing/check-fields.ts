import { genericWarnings } from '../../../../shared/model/warning-codes.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import { readCondition, type ViewCondition } from '../checks/conditions.ts';
import { isAuxiliary } from './node-names.ts';
import type { Reading } from './reading.ts';
import { allFields, type Field, type Fields } from '../checks/view-facts.ts';

/** What is known about a lab before it exists. */
export type Lab = Pick<Reading, 'nodes' | 'recipe' | 'recipes'>;

/** Keys of `inspect` that do not follow from the state of a lab alone. */
const notInConditions = ['repairs', 'followUps', 'recipe'];

/**
 * Finds fields that do not exist, and nodes, databases and warnings that the lab does not have. Returns a message and a
 * fix, or null.
 */
export function whyNoField({ path, compare }: ViewCondition, lab: Lab): readonly [string, string] | null {
  const root = path[0]?.name ?? '';
  if (notInConditions.includes(root))
    return [
      `Conditions cannot use "${root}".`,
      'Ask for the state of the lab, e.g. `verdict.healthy` or `warnings = 0`.',
    ];
  let fields: Fields | null = allFields;
  let list: string | null = null;
  for (const { name, where } of path) {
    const field: Field | undefined = list === null && Object.hasOwn(fields ?? {}, name) ? fields?.[name] : undefined;
    const inside: Fields | null = typeof field === 'object' && 'items' in field ? field.items : null;
    if (list !== null) {
      const why = whyNoItem(list, name, fields ?? {}, lab);
      if (why !== null) return why;
    } else if (fields === null) return [`"${name}" is part of a plain value.`, 'Remove it.'];
    else if (field === undefined) return unknownName(name, Object.keys(fields), 'There is no field');
    else if (field === 'any') return null;
    else fields = inside ?? (typeof field === 'object' && 'fields' in field ? field.fields : null);
    if (inside === null && where.length > 0)
      return [
        `"${name}" is not a list, so it cannot have a filter.`,
        'Compare a field, e.g. `nodes.node-1.state = stopped`.',
      ];
    for (const { key } of where)
      if (!Object.hasOwn(inside ?? {}, key))
        return unknownName(key, Object.keys(inside ?? {}), `"${name}" has no field`);
    list = inside === null ? null : name;
  }
  if (compare !== null && list !== null && !/^\d+$/.test(compare.value))
    return [`"${list}" is a list, so it can only be compared with a number of items.`, `E.g. \`${list} = 3\`.`];
  return null;
}

/** @param fields of the items */
function whyNoItem(list: string, name: string, fields: Fields, lab: Lab): readonly [string, string] | null {
  if (name === '*' || isAuxiliary(name, lab)) return null;
  if (list === 'tunnels' || list === 'links')
    return [
      `${list === 'links' ? 'Links' : 'Tunnels'} have no names.`,
      `Use \`*\`, or a filter by one of these: ${Object.keys(fields).join(', ')}.`,
    ];
  const known = namesIn(list, lab);
  return known === null || known.includes(name) ? null : unknownName(name, known, `"${list}" has no`);
}

/** Other fields, such as `name` and `networks`, begin too much code that is no condition. */
const tellingFields = [
  'verdict',
  'nodes',
  'tunnels',
  'links',
  'members',
  'databases',
  'logical',
  'entities',
  'warnings',
];

/** Whether a piece of code is meant as a condition, even if it has a mistake. A file such as `config.yaml` is not. */
export function looksLikeCondition(text: string): boolean {
  if (/^(?:node-?\d+|\$\w+)\$ /.test(text)) return true;
  const [, root = '', rest = ''] = /^(?:not\s+|!)?([A-Za-z]{4,})([.[]\S.*|\s*[!=<>]=?\s*\d+)$/s.exec(text.trim()) ?? [];
  if (root === 'config' || root === 'request') return /\s[!=<>]/.test(rest) && typeof readCondition(text) !== 'string';
  return didYouMean(root, tellingFields) !== null && !/^\.(?:md|txt|ya?ml|json|sh|conf|py|js|ts|csv|log)$/.test(rest);
}

/** What the items of a list can be called, if that is known before there is a lab. */
function namesIn(list: string, lab: Lab): readonly string[] | null {
  const { nodes, recipe } = lab;
  if (recipe === null) return null;
  if (list === 'nodes' || list === 'replicas') return nodes;
  if (list === 'warnings') return [...warningCodes(lab), ...nodes];
  return list === 'databases' ? recipe.databases.map(({ id }) => id) : null;
}

/** The codes of all recipes: a walkthrough may ask that a warning is absent, also one that its lab cannot have. */
export function warningCodes({ recipes }: Lab): readonly string[] {
  const tables = [genericWarnings, ...[...recipes.values()].map(({ info }) => info.warnings ?? {})];
  return [...new Set(tables.flatMap((table) => Object.keys(table)))].toSorted();
}

/** E.g. `There is no field "x".`, with the most similar name or else all of them. */
export function unknownName(name: string, known: readonly string[], what: string): readonly [string, string] {
  const near = didYouMean(name, known);
  return [`${what} "${name}".`, near === null ? `Available: ${known.join(', ')}.` : `Did you mean "${near}"?`];
}
