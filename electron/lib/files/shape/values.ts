import { formatAmount, parseAmount, type AmountSpec } from '../../../../shared/amounts/parse-amount.ts';
import { findMeasure } from '../../../../shared/amounts/units.ts';
import type { Setting } from '../../../../shared/model/request.ts';
import { sanitiseInput } from '../../../../shared/text/printable.ts';
import { preserveSpelling, parseBooleanWord } from '../typed-values.ts';
import { pickWrittenValues } from './section.ts';
import {
  mapShape,
  refineShape,
  reportWrongType,
  reportInvalidValue,
  suggestKnownWord,
  type YamlShape,
  type ValueLocation,
} from './shape.ts';
import type { YamlLeaf, YamlTree } from './tree.ts';

/**
 * Matches characters that act on a terminal, or hide and reorder text. They are refused, because whoever approves a
 * recipe must see what it runs.
 */
const hiddenCharacter = /(?![\t\n])[\p{Cc}\p{Zl}\p{Zp}\u00ad\u061c\u200b\u200e\u200f\u202a-\u202e\u2060-\u2069\ufeff]/u;

/** Formats a character's code point, e.g. `U+001B`. */
export const formatCodePoint = (character: string): string =>
  `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;

/** Returns the index of the first invisible character, or -1. */
export const findHiddenCharacter = (text: string): number => text.search(hiddenCharacter);

/**
 * Returns the tree if it is a scalar with a value. Otherwise reports an error, and returns null.
 * @param expected what the error's message says is expected, e.g. `a script`
 */
function requireLeaf(tree: YamlTree, location: ValueLocation, expected: string, fix: string): YamlLeaf | null {
  if (tree.kind === 'leaf' && tree.value !== null) return tree;
  reportWrongType(tree, location, expected, fix);
  return null;
}

const getFixForNonText = (tree: YamlTree) =>
  tree.kind === 'leaf' ? 'Write the text after the colon.' : 'If it is a text with `: `, `[` or `{`, put it in quotes.';

/**
 * The shape of any text, exactly as it is written. Like every shape, it has a `description` for the reference, a JSON
 * `schema`, a parser (`read`) that reports validation errors instead of throwing, and a `placeholder` that stands in
 * for a value that cannot be read.
 */
export const rawTextShape: YamlShape<string> = {
  description: 'text',
  placeholder: '',
  schema: { type: 'string' },
  read: (tree, location) => requireLeaf(tree, location, 'text', getFixForNonText(tree))?.text ?? '',
};

/** The shape of a non-empty line of text. Its whitespace is normalised before its length is checked. */
function oneLineShape(
  maxLength: number,
  normaliseWhitespace: (written: string) => string,
  { refusesHidden }: { readonly refusesHidden: boolean },
): YamlShape<string> {
  return {
    ...rawTextShape,
    schema: { type: ['string', 'number'], minLength: 1, ...(maxLength === Infinity ? {} : { maxLength }) },
    read(tree, location) {
      const leaf = requireLeaf(tree, location, 'text', getFixForNonText(tree));
      if (leaf === null) return '';
      const normalised = normaliseWhitespace(leaf.text);
      const refuse = (why: string, fix: string) => reportInvalidValue(location, leaf.at, why, fix);
      const firstHiddenCharacter = refusesHidden ? normalised[findHiddenCharacter(normalised)] : undefined;
      if (firstHiddenCharacter !== undefined)
        refuse(`has the invisible character ${formatCodePoint(firstHiddenCharacter)}`, 'Remove it.');
      else if (normalised === '') refuse('is empty', 'Write a text.');
      else if (normalised.length > maxLength)
        refuse(`has ${normalised.length} characters`, `Shorten it to ${maxLength}.`);
      return normalised;
    },
  };
}

/**
 * The shape of one line of text for people, in a file that the user has to approve (a recipe), so invisible characters
 * are refused. The text may span several lines in YAML, which are joined.
 */
export const strictLineShape = (maxLength: number): YamlShape<string> =>
  oneLineShape(maxLength, (written) => written.trim().replaceAll(/[\t\n]+/g, ' '), { refusesHidden: true });

/**
 * The shape of one line of text in a file that needs no approval. Control characters become spaces, because the text is
 * printed on terminals.
 */
export const sanitisedLineShape = (maxLength = Infinity): YamlShape<string> =>
  oneLineShape(maxLength, (written) => written.replaceAll(/[\s\p{Cc}]+/gu, ' ').trim(), { refusesHidden: false });

/** The shape of a non-empty script. `check-recipe-file.ts` checks its content. */
export const scriptShape: YamlShape<string> = {
  description: 'script',
  placeholder: '',
  schema: { type: ['string', 'boolean'], minLength: 1 },
  read(tree, location) {
    const fix = 'Write `|` after the colon, and the script in the indented lines below it.';
    const leaf = requireLeaf(tree, location, 'a script', fix);
    if (leaf?.text.trim() === '') reportInvalidValue(location, leaf.at, 'is empty', fix);
    return leaf?.text ?? '';
  },
};

/**
 * The shape of a word that matches a pattern.
 * @param noun what the word is, e.g. `name`
 * @param rule describes the pattern in messages, after "Use"
 */
export function wordShape(noun: string, pattern: RegExp, rule: string): YamlShape<string> {
  return {
    description: noun,
    placeholder: '',
    schema: { type: 'string', pattern: pattern.source },
    read(tree, location) {
      const leaf = requireLeaf(tree, location, `a ${noun}`, `Use ${rule}.`);
      if (leaf === null) return '';
      if (!pattern.test(leaf.text))
        location.findings.reportUnreadable(location.path, leaf.at, [
          `"${sanitiseInput(leaf.text)}" is not a valid ${noun}.`,
          `Use ${rule}.`,
        ]);
      return leaf.text;
    },
  };
}

/** The shape of one of these words. */
export function enumShape<const W extends string>(...words: readonly [W, ...W[]]): YamlShape<W> {
  const wordList = words.map((word) => `\`${word}\``).join(', ');
  return {
    description: wordList,
    placeholder: words[0],
    schema: { enum: words },
    read(tree, location) {
      const text = tree.kind === 'leaf' ? tree.text : '';
      const match = words.find((word) => word === text);
      if (match === undefined)
        reportWrongType(tree, location, `one of ${wordList}`, suggestKnownWord(text, words, 'Use one of these'));
      return match ?? words[0];
    },
  };
}

/** The shape of a duration, size, rate or count, as {@link parseAmount} reads it. */
export function amountShape(limitsAndUnit: AmountSpec): YamlShape<number> {
  const { unit, min, max, needsUnit } = limitsAndUnit;
  const quantityKind = findMeasure(unit);
  const numberType = limitsAndUnit.allowsFractions ? 'number' : 'integer';
  const limits = { minimum: min, maximum: max };
  // A number with a unit, such as `5s`. Some kinds of quantity also allow sums, such as `1m 30s`.
  const pattern = `^(?:[0-9.]+ ?(?:${quantityKind?.pattern}) ?)${quantityKind?.allowsCompoundValues ? '+' : ''}$`;
  const isPlainCount = quantityKind === null;
  const schemaWithUnit = needsUnit ? { type: 'string', pattern } : { type: [numberType, 'string'], ...limits, pattern };
  return {
    description: needsUnit
      ? `${formatAmount(min, unit)} to ${formatAmount(max, unit)}, with a unit`
      : `${min} to ${max} ${unit}`.trim(),
    placeholder: min,
    schema: isPlainCount ? { type: numberType, ...limits } : schemaWithUnit,
    read(tree, location) {
      const leaf = requireLeaf(tree, location, quantityKind?.description ?? 'a number', 'Write one after the colon.');
      if (leaf === null) return min;
      const parsed = parseAmount(leaf.text, limitsAndUnit);
      if ('value' in parsed) return parsed.value;
      reportInvalidValue(location, leaf.at, parsed.reason, parsed.fix);
      return min;
    },
  };
}

/** The shape of a whole number. With a unit, it can also be written in other units, e.g. `2m` for 120 s. */
export const integerShape = (min: number, max: number, unit = ''): YamlShape<number> => amountShape({ unit, min, max });

/** The shape of a number, or of a word that does not begin with a digit. */
export function numberOrWordShape<W extends string>(
  numberShape: YamlShape<number>,
  alternativeShape: YamlShape<W>,
): YamlShape<number | W> {
  return {
    description: `number, or ${alternativeShape.description}`,
    placeholder: numberShape.placeholder,
    schema: { anyOf: [numberShape.schema, alternativeShape.schema] },
    read: (tree, location) =>
      (tree.kind === 'leaf' && /^-?\d/.test(tree.text) ? numberShape : alternativeShape).read(tree, location),
  };
}

/** The shape of a boolean. It also accepts `yes`, `no`, `on`, `off`, 1 and 0. */
export const booleanShape: YamlShape<boolean> = {
  description: '`true`, `false`',
  placeholder: false,
  schema: { type: 'boolean' },
  read(tree, location) {
    const value = tree.kind === 'leaf' ? parseBooleanWord(tree.text) : undefined;
    if (value === undefined) reportWrongType(tree, location, 'true or false', 'Write `true` or `false`.');
    return value ?? false;
  },
};

/**
 * The shape of a setting's value. It preserves the value's spelling, since only the setting's definition says whether
 * the value is a text, a number or a boolean.
 */
export const settingValueShape: YamlShape<Setting> = {
  description: 'value',
  placeholder: '',
  schema: { type: ['string', 'number', 'boolean'] },
  read(tree, location) {
    const leaf = requireLeaf(tree, location, 'one value', 'Write a text, a number, `true` or `false`.');
    return leaf === null ? '' : preserveSpelling(leaf.value, leaf.text);
  },
};

/** The shape of the settings of a lab or of an action. Invalid settings are left out. */
export const settingValuesShape: YamlShape<Readonly<Record<string, Setting>>> = refineShape(
  mapShape(rawTextShape, settingValueShape, 'values by name'),
  /* placeholder */ {},
  (entries, location) => pickWrittenValues(Object.fromEntries(entries), location) as Record<string, Setting>,
);
