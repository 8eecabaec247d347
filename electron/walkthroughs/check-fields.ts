import { didYouMean } from '../requests/did-you-mean.ts';
import { readCondition, type ViewCondition } from './conditions.ts';
import { isAside } from './node-names.ts';
import type { Reading } from './reading.ts';
import { viewFields } from './view-facts.ts';

/** A field of `viewFields`, without its precise type. */
export type Field =
  true | 'any' | readonly [yes: string, no: string] | { readonly items: Fields } | { readonly fields: Fields };
export type Fields = Readonly<Record<string, Field | undefined>>;

export const allFields = viewFields as Fields;

/** Finds fields that do not exist, and nodes and databases that the lab does not have. Returns a message and a fix, or null. */
export function whyNoField(
  { path, compare }: ViewCondition,
  reading: Pick<Reading, 'nodes' | 'recipe'>,
): readonly [string, string] | null {
  let fields: Fields | null = allFields;
  let list: string | null = null;
  let field: Field | undefined;
  for (const { name, where } of path) {
    if (list !== null) {
      const known = namesIn(list, reading);
      const isKnown = name === '*' || known === null || known.includes(name) || isAside(name, reading);
      if (!isKnown) return unknown(name, known, `"${list}" has no`);
      list = null;
      continue;
    }
    if (fields === null) return [`"${name}" is part of a plain value.`, 'Remove it.'];
    field = Object.hasOwn(fields, name) ? fields[name] : undefined;
    if (field === undefined) return unknown(name, Object.keys(fields), 'There is no field');
    if (field === 'any') return null;
    const inside: Fields | null = typeof field === 'object' && 'items' in field ? field.items : null;
    for (const { key } of where)
      if (inside?.[key] === undefined) return unknown(key, Object.keys(inside ?? {}), `"${name}" has no field`);
    if (inside !== null) list = name;
    fields = inside ?? (typeof field === 'object' && 'fields' in field ? field.fields : null);
  }
  const isList = list !== null;
  if (compare !== null && isList && Number.isNaN(Number(compare.value)))
    return [`"${list}" is a list, so it can only be compared with a number.`, `E.g. \`${list} = 3\`.`];
  return null;
}

/** Whether a piece of code is meant as a condition, even if it has a mistake. A file such as `config.yaml` is not. */
export function looksLikeCondition(text: string): boolean {
  if (/^(?:node-?\d+|\$\w+)\$ /.test(text)) return true;
  const [, root = '', rest = ''] = /^(?:not\s+|!)?([A-Za-z]{4,})([.[]\S.*|\s*[!=<>]=?\s*\d+)$/s.exec(text.trim()) ?? [];
  const lists = Object.keys(allFields).filter((name) => !['config', 'state', 'request'].includes(name));
  if (root === 'config' || root === 'request') return /\s[!=<>]/.test(rest) && typeof readCondition(text) !== 'string';
  return didYouMean(root, lists) !== null && !/^\.(?:md|txt|ya?ml|json|sh|conf|py|js|ts|csv|log)$/.test(rest);
}

/** What the items of a list can be called, if that is known before there is a lab. */
function namesIn(list: string, { nodes, recipe }: Pick<Reading, 'nodes' | 'recipe'>): readonly string[] | null {
  if (recipe === null) return null;
  if (list === 'nodes' || list === 'replicas') return nodes;
  return list === 'databases' ? recipe.databases.map(({ id }) => id) : null;
}

function unknown(name: string, known: readonly string[], what: string): readonly [string, string] {
  const near = didYouMean(name, known);
  return [`${what} "${name}".`, near === null ? `Available: ${known.join(', ')}.` : `Did you mean "${near}"?`];
}
