import type { Parameter, Setting } from '../../../shared/model/request.ts';
import {
  mapOf,
  mapped,
  optional,
  required,
  section,
  shortOrLong,
  listOf,
  shown,
  suggest,
} from '../../files/shape/shape.ts';
import type { Shape, Spot } from '../../files/shape/shape.ts';
import { nearest, type Tree } from '../../files/shape/tree.ts';
import { firstHidden, integer, line, oneOf, settingValue, truth, truthIn, word } from '../../files/shape/values.ts';

/** With a lower-case letter first and no `_`, it cannot be `PATH`, `BASH_ENV` or `http_proxy`. */
export const variableName = word(
  'name of a variable',
  /^[a-z][A-Za-z0-9]{0,39}$/,
  'letters and digits, with a lower-case letter first, e.g. `electionTimeout`',
);

/** Bash computes with 64 bits, so a script can still multiply it. */
const limit = { ...integer(-1e12, 1e12), what: 'number' };
const choiceValue = word('choice', /^[\w.+:/-]{1,40}$/, 'letters, digits and `_.+:/-`');
const most = { most: 20, least: 1 } as const;

const keys = section(
  'a setting',
  {
    type: required(
      oneOf('integer', 'boolean', 'choice', 'text'),
      'One of `integer`, `boolean`, `choice` and `text`. A `boolean` reaches scripts as `true` or `false`.',
    ),
    default: required(settingValue, 'The value if the user sets none.'),
    title: optional(line(60), null, 'Its label in forms. Default: its name.'),
    help: optional(line(300), '', 'What it changes.'),
    min: optional(limit, null, 'For `integer`: the smallest value. Default: 0.'),
    max: optional(
      limit,
      null,
      'For `integer`: the largest value, which is required. For `text`: the most characters, by default 200.',
    ),
    unit: optional(line(20), null, 'For `integer`, e.g. `ms`.'),
    choices: optional(
      shortList(),
      null,
      'For `choice`, which requires it: a list of values, or a map from each value to its title.',
    ),
    required: optional(truth, null, 'For `text`: it must not be empty.'),
    rare: optional(truth, false, 'Forms hide it at first.'),
  },
  { synonyms: { description: 'help', minimum: 'min', maximum: 'max', options: 'choices', enum: 'choices' } },
);

function shortList(): Shape<readonly (readonly [string, string])[]> {
  const plain = mapped(listOf(choiceValue, 'a list', most), (all) => all.map((one) => [one, one] as const));
  const titled = mapOf(choiceValue, line(60), 'a list or map', most);
  return {
    ...shortOrLong(plain, titled),
    what: 'list or map',
    read: (tree, spot) => (tree.kind === 'list' ? plain : titled).read(tree, spot),
  };
}

type Written = typeof keys.blank;

const onlyFor = {
  min: ['integer'],
  max: ['integer', 'text'],
  unit: ['integer'],
  choices: ['choice'],
  required: ['text'],
};

function parameterOf(key: string, written: Written): Parameter {
  const common = { key, title: written.title ?? key, help: written.help, ...(written.rare && { rare: true as const }) };
  const { type, default: text, min, max } = written;
  switch (type) {
    case 'integer':
      return { ...common, type, default: Number(text), min: min ?? 0, max: max ?? Infinity, unit: written.unit ?? '' };
    case 'boolean':
      return { ...common, type, default: truthIn(text) === true };
    case 'choice':
      return {
        ...common,
        type,
        default: text,
        choices: (written.choices ?? []).map(([value, title]) => ({ value, title })),
      };
    case 'text':
      return { ...common, type, default: text, max: max ?? 200, ...(written.required === true && { required: true }) };
  }
}

function check(written: Written, tree: Tree, spot: Spot): void {
  const refuse = (key: string, message: string, fix: string) =>
    spot.refuse([...spot.path, key], nearest(tree, [key]).at, message, fix);
  const { type, min, max, choices } = written;
  for (const [key, types] of Object.entries(onlyFor))
    if (written[key as keyof typeof onlyFor] !== null && !types.includes(type))
      refuse(key, `A setting of the type \`${type}\` has no \`${key}\`.`, 'Remove it.');
  if (type === 'integer' && max === null)
    return refuse('max', 'A setting of the type `integer` needs `max`.', 'Add the largest value that works.');
  if (type === 'choice' && choices === null)
    return refuse('choices', 'A setting of the type `choice` needs `choices`.', 'Add `choices: [one, other]`.');
  if (max !== null && max < (min ?? 0))
    return refuse('max', `\`max\` is below ${min ?? 0}.`, 'Raise it, or set `min`.');
  // The user has to fill in a required text, so its default can be empty.
  const read =
    type === 'text' && written.default === '' ? null : settingFrom(written.default, parameterOf('', written));
  if (read !== null && 'why' in read) refuse('default', `The default ${read.why}.`, read.fix);
}

const setting: Shape<Written> = {
  ...keys,
  read(tree, spot) {
    let isWhole = true as boolean;
    const written = keys.read(tree, {
      ...spot,
      refuse(...mistake) {
        isWhole = false;
        spot.refuse(...mistake);
      },
    });
    if (isWhole) check(written, tree, spot);
    return written;
  },
};

/** The settings of a recipe or of an action. */
export const settings: Shape<readonly Parameter[]> = mapped(
  mapOf(variableName, setting, 'settings by name', { most: 30 }),
  (all) => all.map(([key, written]) => parameterOf(key, written)),
);

/** The value that a text stands for, or why the setting cannot have it. */
export function settingFrom(
  text: string,
  parameter: Parameter,
): { readonly value: Setting } | { readonly why: string; readonly fix: string } {
  const not = (what: string, fix: string) => ({ why: `must be ${what}, not "${shown(text)}"`, fix });
  switch (parameter.type) {
    case 'integer': {
      const { min, max } = parameter;
      const value = /^-?\d{1,15}$/.test(text) ? Number(text) : NaN;
      if (value >= min && value <= max) return { value };
      return not(`a whole number from ${min} to ${max}`, 'Change it, or `min` and `max` of the setting.');
    }
    case 'boolean': {
      const value = truthIn(text);
      return value === undefined ? not('true or false', 'Write `true` or `false`.') : { value };
    }
    case 'choice': {
      const values = parameter.choices.map(({ value }) => value);
      return values.includes(text) ? { value: text } : not('one of the choices', suggest(text, values, 'They are'));
    }
    case 'text':
      if (/[\t\n]/.test(text) || firstHidden(text) !== -1)
        return not('one line without control characters', 'Remove them: they could break a configuration file.');
      if (text === '' && parameter.required) return not('a text', 'The setting is `required`.');
      return text.length > parameter.max ? not(`at most ${parameter.max} characters`, 'Raise `max`.') : { value: text };
  }
}
