import { sanitiseInput } from '../../../../shared/text/printable.ts';
import { didYouMean } from '../../did-you-mean.ts';
import {
  getChildLocation,
  isEmptyValue,
  reportWrongType,
  reportInvalidValue,
  type KeyDefinition,
  type SectionDefinition,
  type YamlShape,
  type ValueLocation,
} from './shape.ts';
import type { YamlMapTree, YamlTree } from './tree.ts';

/** Declares a key of a {@link section} that a file must have. */
export const required = <T>(shape: YamlShape<T>, help: string): KeyDefinition<T> => ({ shape, help });

/** Declares an optional key of a {@link section}, with its default value. */
export const optional = <T, const D>(shape: YamlShape<T>, value: D, help: string): KeyDefinition<T | D> => ({
  shape,
  help,
  defaultValue: { value },
});

/**
 * Whether a key is an extension key (`x-…`), which an author can add e.g. to hold a YAML anchor. Every section skips
 * these.
 */
export const isExtensionKey = (key: string): boolean => key.startsWith('x-');

type SectionValues<K> = { readonly [Name in keyof K]: K[Name] extends KeyDefinition<infer T> ? T : never };

interface SectionOptions {
  /**
   * Maps keys that users know from other formats to the right key, e.g. `command` to `run`. Such a key is refused, and
   * the error suggests the right one.
   */
  readonly suggestedKeys?: Readonly<Record<string, string>>;
  /** For a key, a pattern of other spellings that are accepted. */
  readonly acceptedSpellings?: Readonly<Record<string, RegExp>>;
  /**
   * Setting this allows foreign keys, for a map that other programs read too. Unknown keys are then skipped, unless
   * they look like typos.
   *
   * It has a test for the value of each known key. An unknown key only counts as a typo if its value passes that test:
   * `nods: 5` is a typo of `nodes`, but `notes: some text` is not.
   */
  readonly typoValueTests?: Readonly<Record<string, (value: YamlTree) => boolean>>;
}

/**
 * Defines the shape (parser and JSON Schema) of a section, i.e. a YAML map with fixed keys. An optional key gets its
 * default if it is missing or has no value.
 * @param name for messages, e.g. `"x" is not a key of NAME.`
 */
export function section<K extends SectionDefinition['keys']>(
  name: string,
  keys: K,
  options: SectionOptions = {},
): YamlShape<SectionValues<K>> {
  const allowsForeignKeys = options.typoValueTests !== undefined;
  const keyEntries = Object.entries(keys);
  const requiredKeys = keyEntries.flatMap(([key, { defaultValue }]) => (defaultValue === undefined ? [key] : []));
  const buildObjectFromKeys = (getValue: (key: string, definition: KeyDefinition<unknown>) => unknown) =>
    Object.fromEntries(keyEntries.map(([key, definition]) => [key, getValue(key, definition)])) as SectionValues<K>;
  // Stands in for an invalid map, so that parsing can continue.
  const placeholder = buildObjectFromKeys((_key, { shape, defaultValue }) =>
    defaultValue === undefined ? shape.placeholder : defaultValue.value,
  );
  return {
    description: name,
    placeholder,
    section: { name, keys },
    schema: {
      type: 'object',
      properties: buildObjectFromKeys((_key, { shape, help }) => ({ description: help, ...shape.schema })),
      ...(requiredKeys.length === 0 ? {} : { required: requiredKeys }),
      patternProperties: { '^x-': {} },
      additionalProperties: allowsForeignKeys,
    },
    read(tree, location) {
      if (tree.kind !== 'map') {
        const example = (requiredKeys.length > 0 ? requiredKeys : Object.keys(keys))
          .map((key) => `${key}: …`)
          .join(', ');
        reportWrongType(tree, location, 'keys with values', `Write \`{ ${example} }\`.`);
        return placeholder;
      }
      const writtenKeyByIntended = refuseUnknownKeys(tree, location, { name, keys }, options);
      return buildObjectFromKeys((key, { shape, help, defaultValue }) => {
        const writtenKey = tree.entries.has(key) ? key : (writtenKeyByIntended.get(key) ?? key);
        const entry = tree.entries.get(writtenKey);
        if (defaultValue !== undefined && (entry === undefined || isEmptyValue(entry.value))) return defaultValue.value;
        if (entry !== undefined) return shape.read(entry.value, getChildLocation(location, key, entry.at));
        reportInvalidValue(
          getChildLocation(location, key, location.keyPosition),
          location.keyPosition,
          'is missing',
          `Add it (${summariseHelp(help)}).`,
        );
        return shape.placeholder;
      });
    },
  };
}

/**
 * Returns only those values of a map that the file contains and that are valid, leaving out defaults and placeholders.
 */
export function pickWrittenValues<T extends object>(
  values: T,
  { path, findings }: Pick<ValueLocation, 'path' | 'findings'>,
): WrittenValues<T> {
  const isWritten = ([key, value]: readonly [string, unknown]) =>
    value !== null && findings.hasKey([...path, key]) && findings.isValueValid([...path, key]);
  return Object.fromEntries(Object.entries(values).filter(isWritten)) as WrittenValues<T>;
}

/** The result of {@link pickWrittenValues}. */
export type WrittenValues<T> = { readonly [Name in keyof T]?: NonNullable<T[Name]> };

/** Returns the first sentence of a help text, starting in lower case and without its full stop. */
const summariseHelp = (help: string) =>
  help.replace(/(?<!e\.g)\.(?: .*)?$/, '').replace(/^./, (letter) => letter.toLowerCase());

/**
 * Reports the unknown keys of a map, except accepted spellings and foreign keys (see `typoValueTests`).
 * @returns for each key that was probably meant, the spelling that the file has, e.g. `nodes` to `nods`. The caller
 *   reads the value under that spelling, so that a typo does not also cause a "missing" error
 */
function refuseUnknownKeys(
  tree: YamlMapTree,
  { path, findings }: ValueLocation,
  { name, keys }: SectionDefinition,
  options: SectionOptions,
): ReadonlyMap<string, string> {
  const allowsForeignKeys = options.typoValueTests !== undefined;
  const knownKeys = Object.keys(keys);
  const absentKeys = knownKeys.filter((knownKey) => !tree.entries.has(knownKey));
  const writtenKeyByIntended = new Map<string, string>();
  for (const [key, { at, value }] of tree.entries) {
    if (knownKeys.includes(key) || isExtensionKey(key)) continue;
    const keyWithThisSpelling = knownKeys.find((knownKey) => options.acceptedSpellings?.[knownKey]?.test(key));
    if (keyWithThisSpelling !== undefined) {
      if (!writtenKeyByIntended.has(keyWithThisSpelling)) writtenKeyByIntended.set(keyWithThisSpelling, key);
      continue;
    }
    const suggestion = guessIntendedKey(key, value, absentKeys, options);
    const isForeignKey = suggestion === null && allowsForeignKeys;
    if (isForeignKey) continue;
    // In `{ title: a, b }`, YAML reads `b` as a key without a value. It is then no typo, but the rest of a text.
    const isTextAfterComma = tree.isFlowStyle && isEmptyValue(value);
    const keyFix = suggestion === null ? `Its keys: ${knownKeys.join(', ')}.` : `Did you mean "${suggestion}"?`;
    const fix = isTextAfterComma
      ? 'Between braces, a comma ends a value. Put the text before it in quotes, together with this part.'
      : keyFix;
    if (suggestion !== null && !isTextAfterComma) writtenKeyByIntended.set(suggestion, key);
    findings.reportUnreadable([...path, key], at, [`"${sanitiseInput(key)}" is not a key of ${name}.`, fix]);
  }
  return writtenKeyByIntended;
}

/** Guesses what an unknown key means: its entry in `suggestedKeys`, or else an absent key with a similar spelling. */
function guessIntendedKey(
  key: string,
  value: YamlTree,
  absentKeys: readonly string[],
  { suggestedKeys = {}, typoValueTests }: SectionOptions,
): string | null {
  const typoCandidates =
    typoValueTests === undefined ? absentKeys : absentKeys.filter((knownKey) => typoValueTests[knownKey]?.(value));
  return Object.hasOwn(suggestedKeys, key) ? (suggestedKeys[key] ?? null) : didYouMean(key, typoCandidates);
}
