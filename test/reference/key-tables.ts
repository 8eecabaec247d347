import type { JsonKey, JsonType } from './json-type.ts';

const advice = ['fix', 'remedies', 'quote'];
const observed = ['source', 'observedAt', 'answers', 'asking'];

/** Keys are printed in the order of their declaration, inherited ones first. These were released at the end instead. */
const lastKeys: Readonly<Record<string, readonly string[]>> = {
  Warning: advice,
  Impairment: advice,
  Replica: observed,
  Member: observed,
  Entities: observed,
  FileProblem: ['line', 'column', 'message', 'fix'],
  GraphPort: ['name', 'state', 'type'],
  ListedNode: ['aside', 'entry', 'outside', 'host', 'zone'],
  Remote: ['state', 'message'],
  RequestedLink: ['from', 'to', 'delayMs', 'loss', 'jitterMs', 'rateKbit'],
};

/** The `JsonLeafType` of a primitive. */
function leafOf(plain: readonly string[]): string {
  const typeOf = (one: string) => (/^"|^string$/.test(one) ? 'text' : /^\d/.test(one) ? 'number' : one);
  const [type, ...others] = new Set(plain.filter((one) => one !== 'null').map(typeOf));
  return others.length > 0 ? 'value' : type === 'true' ? 'flag' : type === 'false' ? 'boolean' : (type ?? 'value');
}

const hasKeys = ({ keys, items, values }: JsonType): boolean =>
  keys !== undefined || [items, values].some((inner) => inner !== undefined && hasKeys(inner));

/**
 * The source of `electron/core/public-json/tables.generated.ts`, with a line for each named type that the roots use.
 * @throws if a table cannot describe a type, or two types have the same name
 */
export function formatKeyTables(roots: readonly JsonType[]): string {
  const named = new Map<string, readonly JsonKey[]>();

  function formatType({ plain, items, values, keys, name }: JsonType, path: string): string {
    const forms = [plain.find((one) => one !== 'null'), items, values, keys].filter((form) => form !== undefined);
    if (forms.length > 1) throw new Error(`${path} must be only one of a primitive, a list and an object.`);
    // A record is copied as a whole, which would publish every field of the objects in it.
    if (values !== undefined && hasKeys(values)) throw new Error(`${path} is a record of objects. Make it a list.`);
    if (items !== undefined) return `[${formatType(items, `${path}[]`)}]`;
    if (keys === undefined) return `'${values === undefined ? leafOf(plain) : 'any'}'`;
    if (name === undefined) return `{ ${formatKeys(keys, path).join(', ')} }`;
    if ((named.get(name) ?? keys) !== keys) throw new Error(`Two public types are called ${name}.`);
    named.set(name, keys);
    return `'${name}'`;
  }

  function formatKeys(keys: readonly JsonKey[], path: string): string[] {
    const rankOf = ({ name }: JsonKey) => lastKeys[path]?.indexOf(name) ?? -1;
    return keys
      .toSorted((a, b) => rankOf(a) - rankOf(b) || a.position - b.position)
      .map(({ name, type }) => `${/^\w+$/.test(name) ? name : `'${name}'`}: ${formatType(type, `${path}.${name}`)}`);
  }

  for (const root of roots) formatType(root, '');
  const lines: string[] = [];
  // The loop also visits the types that it adds to the map.
  for (const [name, keys] of named) lines.push(`  ${name}: { ${formatKeys(keys, name).join(', ')} },`);
  return [
    '// Generated from `shared/public/` by `npm run reference`. After a merge conflict, take either side and run that.',
    '',
    '/** The published keys of each public type, in the order in which they are printed. See `JsonKeys`. */',
    'export const keyTables = {',
    ...lines.toSorted(),
    '} as const;\n',
  ].join('\n');
}
