import type { TextPosition } from '../../../shared/errors.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import type { MapTree, Path, Tree } from './tree.ts';

/** A part of a JSON Schema. */
export type Schema = Readonly<Record<string, unknown>>;

/** Where a value is in the file, and who collects its mistakes. */
export interface Spot {
  readonly path: Path;
  /** The place of its key. */
  readonly at: TextPosition;
  refuse(path: Path, at: TextPosition, message: string, fix: string): void;
}

/** What a value may be. One definition reads the file, and makes the JSON Schema and the reference. */
export interface Shape<T> {
  /** For the reference and for messages, e.g. `a number from 1 to 9`. */
  readonly what: string;
  readonly schema: Schema;
  /** Stands for a value that is wrong or missing, so that the rest of the file can be checked. */
  readonly blank: T;
  /** The map in it, if there is one. */
  readonly section?: Section;
  read(tree: Tree, spot: Spot): T;
}

/** A map with fixed keys. */
export interface Section {
  /** Follows "a key of", e.g. `a step`. */
  readonly name: string;
  readonly keys: Readonly<Record<string, Key<unknown>>>;
}

export interface Key<T> {
  readonly shape: Shape<T>;
  /** For authors, in Markdown. */
  readonly help: string;
  /** Missing if the key is required. */
  readonly otherwise?: { readonly value: T };
}

export const required = <T>(shape: Shape<T>, help: string): Key<T> => ({ shape, help });

export const optional = <T, const D>(shape: Shape<T>, value: D, help: string): Key<T | D> => ({
  shape,
  help,
  otherwise: { value },
});

/** A user's word in a message: short, and without characters that a terminal would act on. */
export function shown(text: string): string {
  const plain = text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, '?');
  return plain.length > 40 ? `${plain.slice(0, 40)}…` : plain;
}

/** How messages name a value, e.g. `` `join.2.run` ``. Items of lists are counted from 1. */
export const nameOf = (path: Path): string =>
  `\`${path.map((key) => (typeof key === 'number' ? key + 1 : shown(key))).join('.')}\``;

/** The remedy for a word that is none of the known ones. @param all names them, e.g. `Its keys` */
export function suggest(word: string, known: readonly string[], all: string): string {
  const near = didYouMean(word, known);
  return near === null ? `${all}: ${known.join(', ')}.` : `Did you mean "${near}"?`;
}

/** Reports that a value has the wrong form. */
export function refuseForm(tree: Tree, spot: Spot, what: string, fix: string): void {
  const name = nameOf(spot.path);
  if (isNothing(tree)) return spot.refuse(spot.path, spot.at, `${name} has no value.`, fix);
  const found = tree.kind === 'leaf' ? `"${shown(tree.text)}"` : `a ${tree.kind}`;
  spot.refuse(spot.path, tree.at, `${name} must be ${what}, not ${found}.`, fix);
}

/** The first sentence, for the middle of another one. */
const gistOf = (help: string) =>
  help.replace(/(?<!e\.g)\.(?: .*)?$/, '').replace(/^./, (letter) => letter.toLowerCase());

const isNothing = (tree: Tree) => tree.kind === 'leaf' && tree.value === null;
const inside = (spot: Spot, key: string | number, at: TextPosition): Spot => ({
  ...spot,
  path: [...spot.path, key],
  at,
});

type Values<K> = { readonly [Name in keyof K]: K[Name] extends Key<infer T> ? T : never };

interface SectionOptions {
  /** The keys that other formats have for the same thing, e.g. `command` for `run`. */
  readonly synonyms?: Readonly<Record<string, string>>;
  /** Whether keys that begin with `x-` are skipped, so that they can hold anchors. */
  readonly extensions?: true;
}

/** A map with these keys. An optional key without a value counts as missing. */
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
      ...(options.extensions ? { patternProperties: { '^x-': {} } } : {}),
      additionalProperties: false,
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
        const path = [...spot.path, key];
        spot.refuse(path, spot.at, `${nameOf(path)} is missing.`, `Add it (${gistOf(help)}).`);
        return shape.blank;
      });
    },
  };
}

/** @returns the mistyped keys, by those that were probably meant. Their values are read all the same, so that one typo is one mistake. */
function refuseUnknownKeys(
  tree: MapTree,
  spot: Spot,
  { name, keys }: Section,
  { synonyms = {}, extensions }: SectionOptions,
): ReadonlyMap<string, string> {
  const known = Object.keys(keys);
  const meant = new Map<string, string>();
  for (const [key, { at, value }] of tree.entries) {
    if (known.includes(key) || (extensions && key.startsWith('x-'))) continue;
    const unused = known.filter((one) => !tree.entries.has(one));
    const near = Object.hasOwn(synonyms, key) ? synonyms[key] : didYouMean(key, unused);
    const isRest = tree.inBraces && isNothing(value);
    const fix = isRest
      ? 'Between braces, a comma ends a value. Put the text before it in quotes, together with this part.'
      : near == null
        ? `Its keys: ${known.join(', ')}.`
        : `Did you mean "${near}"?`;
    if (near != null && !isRest) meant.set(near, key);
    spot.refuse([...spot.path, key], at, `"${shown(key)}" is not a key of ${name}.`, fix);
  }
  return meant;
}

interface Count {
  readonly least?: 1;
  readonly most: number;
}

function refuseCount(count: number, { least, most }: Count, spot: Spot): void {
  const name = nameOf(spot.path);
  if (count === 0 && least === 1) spot.refuse(spot.path, spot.at, `${name} is empty.`, 'Add at least one entry.');
  if (count > most) spot.refuse(spot.path, spot.at, `${name} has ${count} entries.`, `Keep at most ${most}.`);
}

export function listOf<T>(item: Shape<T>, what: string, count: Count): Shape<readonly T[]> {
  return {
    what,
    blank: [],
    ...(item.section && { section: item.section }),
    schema: { type: 'array', items: item.schema, minItems: count.least ?? 0, maxItems: count.most },
    read(tree, spot) {
      if (tree.kind !== 'list') {
        refuseForm(tree, spot, what, 'Begin each entry with `- `, on a line of its own.');
        return [];
      }
      refuseCount(tree.items.length, count, spot);
      return tree.items.map((one, index) => item.read(one, inside(spot, index, one.at)));
    },
  };
}

/** A map whose keys the author chooses, as pairs in the order of the file. */
export function mapOf<N extends string, T>(
  name: Shape<N>,
  item: Shape<T>,
  what: string,
  count: Count,
): Shape<readonly (readonly [N, T])[]> {
  return {
    what,
    blank: [],
    ...(item.section && { section: item.section }),
    schema: {
      type: 'object',
      propertyNames: name.schema,
      additionalProperties: item.schema,
      minProperties: count.least ?? 0,
      maxProperties: count.most,
    },
    read(tree, spot) {
      if (tree.kind !== 'map') {
        refuseForm(tree, spot, what, 'Write each entry as `NAME: …`, without a `-` before it.');
        return [];
      }
      refuseCount(tree.entries.size, count, spot);
      return [...tree.entries].map(([key, { at, value }]) => {
        const here = inside(spot, key, at);
        name.read({ kind: 'leaf', at, size: key.length, value: key, text: key, scalar: null }, here);
        return [key as N, item.read(value, here)] as const;
      });
    },
  };
}

/** The same shape with another result, e.g. with defaults that depend on other keys. */
export function mapped<T, U>(shape: Shape<T>, convert: (value: T) => U): Shape<U> {
  return { ...shape, blank: convert(shape.blank), read: (tree, spot) => convert(shape.read(tree, spot)) };
}

/** One value, or a longer form with a list or map. */
export function shortOrLong<S, L>(short: Shape<S>, long: Shape<L>): Shape<S | L> {
  return {
    ...long,
    what: `${short.what}, or ${long.what}`,
    schema: { anyOf: [short.schema, long.schema] },
    read: (tree, spot) => (tree.kind === 'leaf' ? short : long).read(tree, spot),
  };
}
