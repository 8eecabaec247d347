import type { JsonKey, JsonType } from './json-type.ts';
import { code, linkTo, prose, table } from './markdown.ts';

type Keys = readonly JsonKey[];

/** The path of an object in an output, and its comment. */
interface Place {
  readonly path: string;
  readonly comment: string;
}

/** Each kind of object in a type, at its shortest path. @param isElsewhere whether an object is described already */
function objectsIn(top: JsonType, root: string, isElsewhere: (keys: Keys) => boolean): Map<Keys, Place> {
  const found = new Map<Keys, Place>();
  const queue = [{ type: top, path: root }];
  for (const { type, path } of queue) {
    const { keys, comment } = type.items ?? type;
    if (keys === undefined || found.has(keys) || isElsewhere(keys)) continue;
    const own = type.items === undefined ? path : `${path}[]`;
    found.set(keys, { path: own, comment });
    queue.push(...keys.map((key) => ({ type: key.type, path: own === '' ? key.name : `${own}.${key.name}` })));
  }
  return new Map([...found].toSorted(([, a], [, b]) => (a.path < b.path ? -1 : 1)));
}

function typeText({ plain, items, values, keys }: JsonType, linkOf: (keys: Keys) => string): string {
  return [
    ...(items === undefined ? [] : [`list of ${typeText(items, linkOf)}`]),
    ...(values === undefined ? [] : [`object with any keys: ${typeText(values, linkOf)}`]),
    ...(keys === undefined ? [] : [linkOf(keys)]),
    ...plain.filter((one) => one !== 'null').map((one) => (/^(string|number|boolean)$/.test(one) ? one : code(one))),
    ...plain.filter((one) => one === 'null'),
  ]
    .join(', ')
    .replace(/^list of \[?(object|string|number)/, '$&s');
}

const meaningOf = ({ comment, type }: JsonKey) => comment || (type.items ?? type).comment;

/** Codes have pages of their own. */
function codeLink(keys: Keys, { name }: JsonKey): string | null {
  if (name !== 'code') return null;
  return keys.some((key) => key.name === 'remedies')
    ? '[a warning code](warnings.md)'
    : '[an error code](exit-codes.md#error-codes)';
}

/** The keys of an object, with their types and meanings. */
export const keyTable = (keys: Keys, linkOf: (keys: Keys) => string): string =>
  table(
    ['key', 'type', 'meaning'],
    keys
      .toSorted((a, b) => a.name.localeCompare(b.name))
      .map((key) => [
        `${code(key.name)}${key.isOptional ? '?' : ''}`,
        codeLink(keys, key) ?? typeText(key.type, linkOf),
        prose(meaningOf(key)),
      ]),
  );

/** A table for each kind of object that `inspect` prints. @throws if a key has no comment */
export function inspectBlocks(inspection: JsonType): string[] {
  const objects = objectsIn(inspection, '', () => false);
  const bare = [...objects].flatMap(([keys, { path }]) =>
    keys.filter((key) => meaningOf(key) === '').map(({ name }) => `${path}.${name}`),
  );
  if (bare.length > 0) throw new Error(`Users look these keys up, so their types need a comment:\n${bare.join('\n')}`);
  const linkOf = (keys: Keys) => linkTo(objects.get(keys)?.path ?? '', 'object');
  return [...objects].flatMap(([keys, { path, comment }]) => [
    `## ${path === '' ? 'Top level' : code(path)}`,
    path === '' ? '' : prose(comment),
    keyTable(keys, linkOf),
  ]);
}

/** A section for each other output. An object that several of them have is described once. */
export function outputBlocks(outputs: JsonType, inspection: JsonType): string[] {
  const links = new Map<Keys, string>();
  for (const [keys, { path }] of objectsIn(inspection, '', () => false))
    links.set(keys, linkTo(path, 'object').replace('(#', '(inspect.md#'));
  const others = (outputs.keys ?? []).filter(({ name }) => name !== 'inspect');
  // An object that is a whole output is described there, and not where it is a part.
  const owners = new Map<Keys | undefined, string>(
    others.toReversed().map(({ name, type }) => [(type.items ?? type).keys, name]),
  );
  const sections = others.map((output) => {
    const { name, type } = output;
    const objects = objectsIn(type, name, (keys) => links.has(keys) || (owners.get(keys) ?? name) !== name);
    for (const [keys, { path }] of objects) links.set(keys, linkTo(path, 'object'));
    return { ...output, objects };
  });
  const linkOf = (keys: Keys) => links.get(keys) ?? '';
  return sections.flatMap(({ name, comment, type, objects }) => {
    const top = (type.items ?? type).keys;
    const shape =
      top !== undefined && objects.has(top)
        ? type.items
          ? 'It prints a list.'
          : ''
        : `It prints ${type.items ? 'a' : 'this'} ${typeText(type, linkOf)}.`;
    return [
      `## ${code(name)}`,
      `${prose(comment)} ${shape}`.trim(),
      ...[...objects].flatMap(([keys, place]) => [
        keys === top ? '' : `### ${code(place.path)}`,
        prose(place.comment),
        keyTable(keys, linkOf),
      ]),
    ];
  });
}
