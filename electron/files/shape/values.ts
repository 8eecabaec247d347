import { readAmount } from '../../../shared/amounts/read-amount.ts';
import { nameOf, refuseForm, shown, suggest, type Shape, type Spot } from './shape.ts';
import type { Leaf, Tree } from './tree.ts';

/** Characters that act on a terminal, or hide and reorder text. Whoever approves a recipe must see what it runs. */
const hidden = /(?![\t\n])[\p{Cc}\p{Zl}\p{Zp}\u00ad\u061c\u200b\u200e\u200f\u202a-\u202e\u2060-\u2069\ufeff]/u;

/** E.g. `U+001B`. */
export const codeOf = (character: string): string =>
  `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;

/** The position of the first character that cannot be seen, or -1. */
export const firstHidden = (text: string): number => text.search(hidden);

/** Null if it is refused. */
function leafOf(tree: Tree, spot: Spot, what: string, fix: string): Leaf | null {
  if (tree.kind === 'leaf' && tree.value !== null) return tree;
  refuseForm(tree, spot, what, fix);
  return null;
}

const asText = (tree: Tree) =>
  tree.kind === 'leaf' ? 'Write the text after the colon.' : 'If it is a text with `: `, `[` or `{`, put it in quotes.';

/** One line for people. YAML can fold it over several. */
export function line(most: number): Shape<string> {
  return {
    what: 'text',
    blank: '',
    schema: { type: ['string', 'number'], minLength: 1, maxLength: most },
    read(tree, spot) {
      const leaf = leafOf(tree, spot, 'text', asText(tree));
      if (leaf === null) return '';
      const text = leaf.text.trim().replaceAll(/[\t\n]+/g, ' ');
      const refuse = (why: string, fix: string) => spot.refuse(spot.path, leaf.at, `${nameOf(spot.path)} ${why}.`, fix);
      const control = text[firstHidden(text)];
      if (control !== undefined) refuse(`has the invisible character ${codeOf(control)}`, 'Remove it.');
      else if (text === '') refuse('is empty', 'Write a text.');
      else if (text.length > most) refuse(`has ${text.length} characters`, `Shorten it to ${most}.`);
      return text;
    },
  };
}

/** `check-recipe-file.ts` checks what is in it. */
export const script: Shape<string> = {
  what: 'script',
  blank: '',
  schema: { type: ['string', 'boolean'], minLength: 1 },
  read(tree, spot) {
    const fix = 'Write `|` after the colon, and the script in the indented lines below it.';
    const leaf = leafOf(tree, spot, 'a script', fix);
    if (leaf?.text.trim() === '') spot.refuse(spot.path, leaf.at, `${nameOf(spot.path)} is empty.`, fix);
    return leaf?.text ?? '';
  },
};

/** A word that matches a pattern. @param rule the pattern in words, after "Use" */
export function word(what: string, pattern: RegExp, rule: string): Shape<string> {
  return {
    what,
    blank: '',
    schema: { type: 'string', pattern: pattern.source },
    read(tree, spot) {
      const leaf = leafOf(tree, spot, `a ${what}`, `Use ${rule}.`);
      if (leaf === null) return '';
      if (!pattern.test(leaf.text))
        spot.refuse(spot.path, leaf.at, `"${shown(leaf.text)}" is not a valid ${what}.`, `Use ${rule}.`);
      return leaf.text;
    },
  };
}

export function oneOf<const W extends string>(...words: readonly [W, ...W[]]): Shape<W> {
  const what = words.map((one) => `\`${one}\``).join(', ');
  return {
    what,
    blank: words[0],
    schema: { enum: words },
    read(tree, spot) {
      const text = tree.kind === 'leaf' ? tree.text : '';
      const found = words.find((one) => one === text);
      if (found === undefined) refuseForm(tree, spot, `one of ${what}`, suggest(text, words, 'Use one of these'));
      return found ?? words[0];
    },
  };
}

/** A whole number. With a unit, it can also be written in others, e.g. `2m` for 120 s. */
export function integer(min: number, max: number, unit = ''): Shape<number> {
  return {
    what: `${min} to ${max} ${unit}`.trim(),
    blank: min,
    schema: { type: unit === '' ? 'integer' : ['integer', 'string'], minimum: min, maximum: max },
    read(tree, spot) {
      const leaf = leafOf(tree, spot, 'a number', 'Write it after the colon.');
      if (leaf === null) return min;
      const read = readAmount(leaf.text, { unit, min, max });
      if ('value' in read) return read.value;
      spot.refuse(spot.path, leaf.at, `${nameOf(spot.path)} ${read.why}.`, read.fix ?? `It takes ${min} to ${max}.`);
      return min;
    },
  };
}

/** A number, or a word that does not begin with a digit. */
export function numberOr<W extends string>(number: Shape<number>, other: Shape<W>): Shape<number | W> {
  return {
    what: `number, or ${other.what}`,
    blank: number.blank,
    schema: { anyOf: [number.schema, other.schema] },
    read: (tree, spot) => (tree.kind === 'leaf' && /^-?\d/.test(tree.text) ? number : other).read(tree, spot),
  };
}

/** Also in the words of YAML 1.1. Undefined for any other word. */
export const truthIn = (text: string): boolean | undefined =>
  /^(?:true|yes|on)$/i.test(text) ? true : /^(?:false|no|off)$/i.test(text) ? false : undefined;

export const truth: Shape<boolean> = {
  what: '`true`, `false`',
  blank: false,
  schema: { type: 'boolean' },
  read(tree, spot) {
    const value = tree.kind === 'leaf' ? truthIn(tree.text) : undefined;
    if (value === undefined) refuseForm(tree, spot, 'true or false', 'Write `true` or `false`.');
    return value ?? false;
  },
};

/** The value of a setting as it is written. `settings.ts` gives it the type of its setting. */
export const settingValue: Shape<string> = {
  what: 'value',
  blank: '',
  schema: { type: ['string', 'number', 'boolean'] },
  read: (tree, spot) => leafOf(tree, spot, 'one value', 'Write a text, a number, `true` or `false`.')?.text ?? '',
};
