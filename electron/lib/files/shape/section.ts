import { shown } from '../../../../shared/text/printable.ts';
import { didYouMean } from '../../did-you-mean.ts';
import { inside, isNothing, refuseForm, refuseValue, type Key, type Section, type Shape, type Spot } from './shape.ts';
import type { MapTree, Tree } from './tree.ts';

/** A key that a file must have. */
export const required = <T>(shape: Shape<T>, help: string): Key<T> => ({ shape, help });

/** A key with the value that it has if it is missing. */
export const optional = <T, const D>(shape: Shape<T>, value: D, help: string): Key<T | D> => ({
  shape,
  help,
  otherwise: { value },
});

/** Whether a key is the author's own, e.g. to hold an anchor. Every section skips these. */
export const isExtension = (key: string): boolean => key.startsWith('x-');

type Values<K> = { readonly [Name in keyof K]: K[Name] extends Key<infer T> ? T : never };

interface SectionOptions {
  /**
   * The keys that other formats have for the same thing, e.g. `command` for `run`. They are refused with that advice.
   */
  readonly synonyms?: Readonly<Record<string, string>>;
  /** Other spellings that are accepted, by key. */
  readonly spellings?: Readonly<Record<string, RegExp>>;
  /**
   * For a map that other programs read, too. Their keys are skipped. A key only counts as misspelled if its value also
   * passes the test of the similar key: `nods: 5`, but not `notes: …`.
   */
  readonly resembles?: Readonly<Record<string, (value: Tree) => boolean>>;
}

/** A map with these keys. An optional key without a value counts as missing. @param name follows "a key of" */
export function section<K extends Section['keys']>(
  name: string,
  keys: K,
  options: SectionOptions = {},
): Shape<Values<K>> {
  const all = Object.entries(keys);
  const needed = all.flatMap(([key, { otherwise }]) => (otherwise === undefined ? [key] : []));
  const valuesBy = (value: (key: string, definition: Key<unknown>) => unknown) =>
    Object.fromEntries(all.map(([key, definition]) => [key, value(key, definition)])) as Values<K>;
  const blank = valuesBy((_key, { shape, otherwise }) => (otherwise === undefined ? shape.blank : otherwise.value));
  return {
    what: name,
    blank,
    section: { name, keys },
    schema: {
      type: 'object',
      properties: valuesBy((_key, { shape, help }) => ({ description: help, ...shape.schema })),
      ...(needed.length === 0 ? {} : { required: needed }),
      patternProperties: { '^x-': {} },
      additionalProperties: options.resembles !== undefined,
    },
    read(tree, spot) {
      if (tree.kind !== 'map') {
        const example = (needed.length > 0 ? needed : Object.keys(keys)).map((key) => `${key}: …`).join(', ');
        refuseForm(tree, spot, 'keys with values', `Write \`{ ${example} }\`.`);
        return blank;
      }
      const meant = refuseUnknownKeys(tree, spot, { name, keys }, options);
      return valuesBy((key, { shape, help, otherwise }) => {
        const branch = tree.entries.get(key) ?? tree.entries.get(meant.get(key) ?? key);
        if (otherwise !== undefined && (branch === undefined || isNothing(branch.value))) return otherwise.value;
        if (branch !== undefined) return shape.read(branch.value, inside(spot, key, branch.at));
        refuseValue(inside(spot, key, spot.at), spot.at, 'is missing', `Add it (${gistOf(help)}).`);
        return shape.blank;
      });
    },
  };
}

/** The values of a map without defaults and stand-ins: only those that the file has, and that could be read. */
export function onlyWritten<T extends object>(values: T, { path, found }: Pick<Spot, 'path' | 'found'>): Written<T> {
  const isThere = ([key, value]: readonly [string, unknown]) =>
    value !== null && found.has([...path, key]) && found.wasRead([...path, key]);
  return Object.fromEntries(Object.entries(values).filter(isThere)) as Written<T>;
}

/** See {@link onlyWritten}. */
export type Written<T> = { readonly [Name in keyof T]?: NonNullable<T[Name]> };

/** The first sentence, for the middle of another one. */
const gistOf = (help: string) =>
  help.replace(/(?<!e\.g)\.(?: .*)?$/, '').replace(/^./, (letter) => letter.toLowerCase());

/**
 * @returns the other spellings, by the keys that were probably meant. Their values are read all the same, so that one
 *   typo is one mistake.
 */
function refuseUnknownKeys(
  tree: MapTree,
  { path, found }: Spot,
  { name, keys }: Section,
  { synonyms = {}, spellings = {}, resembles }: SectionOptions,
): ReadonlyMap<string, string> {
  const known = Object.keys(keys);
  const unused = known.filter((one) => !tree.entries.has(one));
  const meant = new Map<string, string>();
  for (const [key, { at, value }] of tree.entries) {
    if (known.includes(key) || isExtension(key)) continue;
    const spelled = known.find((one) => spellings[one]?.test(key));
    if (spelled !== undefined) {
      if (!meant.has(spelled)) meant.set(spelled, key);
      continue;
    }
    const possible = resembles === undefined ? unused : unused.filter((one) => resembles[one]?.(value));
    const near = Object.hasOwn(synonyms, key) ? synonyms[key] : didYouMean(key, possible);
    if (near == null && resembles !== undefined) continue;
    const isRest = tree.inBraces && isNothing(value);
    const fix = isRest
      ? 'Between braces, a comma ends a value. Put the text before it in quotes, together with this part.'
      : near == null
        ? `Its keys: ${known.join(', ')}.`
        : `Did you mean "${near}"?`;
    if (near != null && !isRest) meant.set(near, key);
    found.unreadable([...path, key], at, [`"${shown(key)}" is not a key of ${name}.`, fix]);
  }
  return meant;
}
