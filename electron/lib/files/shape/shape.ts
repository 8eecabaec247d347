import type { TextPosition } from '../../../../shared/errors.ts';
import { sanitiseInput } from '../../../../shared/text/printable.ts';
import { didYouMean } from '../../did-you-mean.ts';
import type { ValidationFindings } from './findings.ts';
import type { YamlPath, YamlTree } from './tree.ts';

/** A part of a JSON Schema. */
export type JsonSchemaFragment = Readonly<Record<string, unknown>>;

/** Where a value is in the file, and the collector for its validation errors. */
export interface ValueLocation {
  readonly path: YamlPath;
  /** The position of the value's key. */
  readonly keyPosition: TextPosition;
  readonly findings: ValidationFindings;
}

/**
 * Describes a valid value in one of Quorate's YAML files. This one definition parses the value with helpful errors, and
 * produces the JSON Schema and the reference manual.
 */
export interface YamlShape<T> {
  /** A description for the reference and for messages, e.g. `a number from 1 to 9`. */
  readonly description: string;
  readonly schema: JsonSchemaFragment;
  /** The placeholder for a value that is invalid or missing, so that the rest of the file can still be checked. */
  readonly placeholder: T;
  /** The map with fixed keys that the value is or contains, if any. */
  readonly section?: SectionDefinition;
  read(tree: YamlTree, location: ValueLocation): T;
}

/** A map with fixed keys. */
export interface SectionDefinition {
  /** Names the map in messages, after "a key of", e.g. `a step`. */
  readonly name: string;
  readonly keys: Readonly<Record<string, KeyDefinition<unknown>>>;
}

/** A key of a {@link SectionDefinition}. */
export interface KeyDefinition<T> {
  readonly shape: YamlShape<T>;
  /** The help text for authors, in Markdown. */
  readonly help: string;
  /** The default value. Absent if the key is required. */
  readonly defaultValue?: { readonly value: T };
}

/** Formats a value's path for messages, e.g. `` `join.2.run` ``. Items of lists are counted from 1. */
export const formatValuePath = (path: YamlPath): string =>
  `\`${path.map((key) => (typeof key === 'number' ? key + 1 : sanitiseInput(key))).join('.')}\``;

/**
 * Returns the advice for an unknown word: the most similar known one, or else all of them.
 * @param listLabel introduces the list, e.g. `Its keys`
 */
export function suggestKnownWord(word: string, knownWords: readonly string[], listLabel: string): string {
  const suggestion = didYouMean(word, knownWords);
  return suggestion === null ? `${listLabel}: ${knownWords.join(', ')}.` : `Did you mean "${suggestion}"?`;
}

/** Reports that a value cannot be read. @param reason follows the value's name in the message, e.g. `is empty` */
export function reportInvalidValue(
  { path, findings }: ValueLocation,
  at: TextPosition,
  reason: string,
  fix?: string,
): void {
  findings.reportUnreadable(path, at, [`${formatValuePath(path)} ${reason}.`, fix]);
}

/** Reports that a value has the wrong type, e.g. a list instead of a text. */
export function reportWrongType(
  tree: YamlTree,
  location: ValueLocation,
  expectedDescription: string,
  fix: string,
): void {
  if (isEmptyValue(tree)) return reportInvalidValue(location, location.keyPosition, 'has no value', fix);
  const actualDescription = tree.kind === 'leaf' ? `"${sanitiseInput(tree.text)}"` : `a ${tree.kind}`;
  reportInvalidValue(location, tree.at, `must be ${expectedDescription}, not ${actualDescription}`, fix);
}

/** Whether a key was written without a value. */
export const isEmptyValue = (tree: YamlTree): boolean => tree.kind === 'leaf' && tree.value === null;

/** Returns the location of a key or an item inside a value. */
export const getChildLocation = (location: ValueLocation, key: string | number, at: TextPosition): ValueLocation => ({
  ...location,
  path: [...location.path, key],
  keyPosition: at,
});

/** The limits for the number of entries of a list or map. `min: 1` forbids an empty one. */
interface CountLimits {
  readonly min?: 1;
  readonly max?: number;
}

function checkEntryCount(count: number, { min, max = Infinity }: CountLimits, location: ValueLocation): void {
  if (count === 0 && min === 1)
    reportInvalidValue(location, location.keyPosition, 'is empty', 'Add at least one entry.');
  if (count > max) reportInvalidValue(location, location.keyPosition, `has ${count} entries`, `Keep at most ${max}.`);
}

/** The shape of a list whose items all have one shape. */
export function listShape<T>(
  itemShape: YamlShape<T>,
  description: string,
  countLimits: CountLimits = {},
): YamlShape<readonly T[]> {
  return {
    description,
    placeholder: [],
    ...(itemShape.section && { section: itemShape.section }),
    schema: { type: 'array', items: itemShape.schema, minItems: countLimits.min, maxItems: countLimits.max },
    read(tree, location) {
      if (tree.kind !== 'list') {
        reportWrongType(tree, location, description, 'Begin each entry with `- `, on a line of its own.');
        return [];
      }
      checkEntryCount(tree.items.length, countLimits, location);
      return tree.items.map((itemTree, index) =>
        itemShape.read(itemTree, getChildLocation(location, index, itemTree.at)),
      );
    },
  };
}

/** The shape of a map whose keys the author chooses. It is read as pairs, in the order of the file. */
export function mapShape<N extends string, T>(
  keyShape: YamlShape<N>,
  itemShape: YamlShape<T>,
  description: string,
  countLimits: CountLimits = {},
): YamlShape<readonly (readonly [N, T])[]> {
  return {
    description,
    placeholder: [],
    ...(itemShape.section && { section: itemShape.section }),
    schema: {
      type: 'object',
      propertyNames: keyShape.schema,
      additionalProperties: itemShape.schema,
      minProperties: countLimits.min,
      maxProperties: countLimits.max,
    },
    read(tree, location) {
      if (tree.kind !== 'map') {
        reportWrongType(tree, location, description, 'Write each entry as `NAME: …`, without a `-` before it.');
        return [];
      }
      checkEntryCount(tree.entries.size, countLimits, location);
      return [...tree.entries].map(([key, { at, value }]) => {
        const entryLocation = getChildLocation(location, key, at);
        // Validate the key by reading it as if it were a scalar value.
        keyShape.read({ kind: 'leaf', at, size: key.length, value: key, text: key, scalar: null }, entryLocation);
        return [key as N, itemShape.read(value, entryLocation)] as const;
      });
    },
  };
}

/** Returns the same shape with a converted result, e.g. with defaults that depend on other keys. */
export function transformShape<T, U>(shape: YamlShape<T>, convert: (value: T) => U): YamlShape<U> {
  return {
    ...shape,
    placeholder: convert(shape.placeholder),
    read: (tree, location) => convert(shape.read(tree, location)),
  };
}

/** The shape of a value that has two forms: a scalar, or a list or map. */
export function scalarOrCollectionShape<S, L>(
  scalarShape: YamlShape<S>,
  collectionShape: YamlShape<L>,
): YamlShape<S | L> {
  return {
    ...collectionShape,
    description: `${scalarShape.description}, or ${collectionShape.description}`,
    schema: { anyOf: [scalarShape.schema, collectionShape.schema] },
    read: (tree, location) => (tree.kind === 'leaf' ? scalarShape : collectionShape).read(tree, location),
  };
}

/** Like {@link transformShape}, for rules about several keys: the conversion can report validation errors. */
export function refineShape<T, U>(
  shape: YamlShape<T>,
  placeholder: U,
  convert: (value: T, location: ValueLocation) => U,
): YamlShape<U> {
  return { ...shape, placeholder, read: (tree, location) => convert(shape.read(tree, location), location) };
}
