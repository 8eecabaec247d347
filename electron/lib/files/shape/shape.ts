import type { TextPosition } from '../../../../shared/errors.ts';
import { shown } from '../../../../shared/text/printable.ts';
import { didYouMean } from '../../did-you-mean.ts';
import type { Findings } from './findings.ts';
import type { Path, Tree } from './tree.ts';

/** A part of a JSON Schema. */
export type Schema = Readonly<Record<string, unknown>>;

/** Where a value is in the file, and who collects its mistakes. */
export interface Spot {
  readonly path: Path;
  /** The place of its key. */
  readonly at: TextPosition;
  readonly found: Findings;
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

/** A key of a {@link Section}. */
export interface Key<T> {
  readonly shape: Shape<T>;
  /** For authors, in Markdown. */
  readonly help: string;
  /** Missing if the key is required. */
  readonly otherwise?: { readonly value: T };
}

/** How messages name a value, e.g. `` `join.2.run` ``. Items of lists are counted from 1. */
export const nameOf = (path: Path): string =>
  `\`${path.map((key) => (typeof key === 'number' ? key + 1 : shown(key))).join('.')}\``;

/** The remedy for a word that is none of the known ones. @param all names them, e.g. `Its keys` */
export function suggest(word: string, known: readonly string[], all: string): string {
  const near = didYouMean(word, known);
  return near === null ? `${all}: ${known.join(', ')}.` : `Did you mean "${near}"?`;
}

/** Reports that the value of a spot cannot be read. @param why follows its name, e.g. `is empty` */
export function refuseValue({ path, found }: Spot, at: TextPosition, why: string, fix?: string): void {
  found.unreadable(path, at, [`${nameOf(path)} ${why}.`, fix]);
}

/** Reports that a value has the wrong form. */
export function refuseForm(tree: Tree, spot: Spot, what: string, fix: string): void {
  if (isNothing(tree)) return refuseValue(spot, spot.at, 'has no value', fix);
  const written = tree.kind === 'leaf' ? `"${shown(tree.text)}"` : `a ${tree.kind}`;
  refuseValue(spot, tree.at, `must be ${what}, not ${written}`, fix);
}

/** Whether a key has no value. */
export const isNothing = (tree: Tree): boolean => tree.kind === 'leaf' && tree.value === null;

/** The spot of a key or an item in a value. */
export const inside = (spot: Spot, key: string | number, at: TextPosition): Spot => ({
  ...spot,
  path: [...spot.path, key],
  at,
});

interface Count {
  readonly least?: 1;
  readonly most?: number;
}

function refuseCount(count: number, { least, most = Infinity }: Count, spot: Spot): void {
  if (count === 0 && least === 1) refuseValue(spot, spot.at, 'is empty', 'Add at least one entry.');
  if (count > most) refuseValue(spot, spot.at, `has ${count} entries`, `Keep at most ${most}.`);
}

/** A list whose items all have one shape. */
export function listOf<T>(item: Shape<T>, what: string, count: Count = {}): Shape<readonly T[]> {
  return {
    what,
    blank: [],
    ...(item.section && { section: item.section }),
    schema: { type: 'array', items: item.schema, minItems: count.least, maxItems: count.most },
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
  count: Count = {},
): Shape<readonly (readonly [N, T])[]> {
  return {
    what,
    blank: [],
    ...(item.section && { section: item.section }),
    schema: {
      type: 'object',
      propertyNames: name.schema,
      additionalProperties: item.schema,
      minProperties: count.least,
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

/** Like {@link mapped}, for rules about several keys: the conversion can report mistakes. */
export function refined<T, U>(shape: Shape<T>, blank: U, convert: (value: T, spot: Spot) => U): Shape<U> {
  return { ...shape, blank, read: (tree, spot) => convert(shape.read(tree, spot), spot) };
}
