import { parseAmount } from '../../../../shared/amounts/parse-amount.ts';
import { parseBooleanWord } from '../../../lib/files/typed-values.ts';
import type { Parameter, Setting } from '../../../../shared/model/request.ts';
import { sanitiseInput } from '../../../../shared/text/printable.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import {
  mapShape,
  transformShape,
  refineShape,
  reportInvalidValue,
  scalarOrCollectionShape,
  listShape,
  suggestKnownWord,
} from '../../../lib/files/shape/shape.ts';
import type { YamlShape, ValueLocation } from '../../../lib/files/shape/shape.ts';
import {
  findHiddenCharacter,
  strictLineShape,
  enumShape,
  settingValueShape,
  booleanShape,
  wordShape,
} from '../../../lib/files/shape/values.ts';

/**
 * The name of a setting or saved value, which becomes an environment variable. It must start with a lower-case letter
 * and have no `_`, so that it cannot be `PATH`, `BASH_ENV` or `http_proxy`.
 */
export const variableNameShape = wordShape(
  'name of a variable',
  /^[a-z][A-Za-z0-9]{0,39}$/,
  'letters and digits, with a lower-case letter first, e.g. `electionTimeout`',
);

/** The largest magnitude of an integer setting. Bash computes with 64 bits, so a script can still multiply it. */
const maxInteger = 1e12;
const valueTextShape = transformShape(settingValueShape, String);
/** The shape of `min` and `max`. They stay text until the unit of their setting is known. */
const limitShape = { ...valueTextShape, description: 'number', schema: { type: ['integer', 'string'] } };
const choiceValueShape = wordShape('choice', /^[\w.+:/-]{1,40}$/, 'letters, digits and `_.+:/-`');
const choiceCountLimits = { max: 20, min: 1 } as const;

const settingKeysShape = section(
  'a setting',
  {
    type: required(
      enumShape('integer', 'boolean', 'choice', 'text'),
      'One of `integer`, `boolean`, `choice` and `text`. A `boolean` reaches scripts as `true` or `false`.',
    ),
    default: required(valueTextShape, 'The value if the user sets none.'),
    title: optional(strictLineShape(60), null, 'The label of the setting in forms. Default: its name.'),
    help: optional(strictLineShape(300), '', 'Explains what the setting changes.'),
    min: optional(limitShape, null, 'For `integer`: the smallest value. Default: 0.'),
    max: optional(
      limitShape,
      null,
      'For `integer`: the largest value, which is required. For `text`: the maximum number of characters, by default 200.',
    ),
    unit: optional(
      strictLineShape(20),
      null,
      'For `integer`: the unit, e.g. `ms`. With a unit of time, size or rate, users can also write values in other units.',
    ),
    choices: optional(
      buildChoicesShape(),
      null,
      'Required for `choice`: a list of values, or a map from each value to its title.',
    ),
    required: optional(booleanShape, null, 'For `text`: whether an empty value is refused.'),
    rare: optional(booleanShape, false, 'Whether the setting is rarely needed, so that forms hide it at first.'),
  },
  { suggestedKeys: { description: 'help', minimum: 'min', maximum: 'max', options: 'choices', enum: 'choices' } },
);
type SettingWithTextLimits = typeof settingKeysShape.placeholder;

/** The shape of `choices`, which yields `[value, title]` pairs. In a plain list, each value is its own title. */
function buildChoicesShape(): YamlShape<readonly (readonly [string, string])[]> {
  const valueListShape = transformShape(listShape(choiceValueShape, 'a list', choiceCountLimits), (choiceValues) =>
    choiceValues.map((value) => [value, value] as const),
  );
  const titlesByValueShape = mapShape(choiceValueShape, strictLineShape(60), 'a list or map', choiceCountLimits);
  return {
    ...scalarOrCollectionShape(valueListShape, titlesByValueShape),
    description: 'list or map',
    read: (tree, location) => (tree.kind === 'list' ? valueListShape : titlesByValueShape).read(tree, location),
  };
}

/** A setting as written in the file, except that `min` and `max` are parsed into numbers. */
type WrittenSetting = Omit<SettingWithTextLimits, 'min' | 'max'> & {
  readonly min: number | null;
  readonly max: number | null;
};

/** For each key that only some settings can have, the types of setting that allow it. */
const typesAllowingKey = {
  min: ['integer'],
  max: ['integer', 'text'],
  unit: ['integer'],
  choices: ['choice'],
  required: ['text'],
};

/**
 * Converts a setting as written in `recipe.yaml` to its definition in the model (a `Parameter`), filling in the
 * defaults.
 */
function toParameter(key: string, written: WrittenSetting): Parameter {
  const commonFields = {
    key,
    title: written.title ?? key,
    help: written.help,
    ...(written.rare && { rare: true as const }),
  };
  const { type, default: text, min, max } = written;
  switch (type) {
    case 'integer': {
      const limits = { min: min ?? 0, max: max ?? Infinity, unit: written.unit ?? '' };
      const parsed = parseAmount(text, limits);
      // An invalid default falls back to the minimum here; `checkSetting` reports it.
      return { ...commonFields, type, default: 'value' in parsed ? parsed.value : limits.min, ...limits };
    }
    case 'boolean':
      return { ...commonFields, type, default: parseBooleanWord(text) === true };
    case 'choice':
      return {
        ...commonFields,
        type,
        default: text,
        choices: (written.choices ?? []).map(([value, title]) => ({ value, title })),
      };
    case 'text':
      return {
        ...commonFields,
        type,
        default: text,
        max: max ?? 200,
        ...(written.required === true && { required: true }),
      };
  }
}

/**
 * Checks the keys of a setting against each other: its type allows them, the required ones exist, and the default is
 * valid. Errors are added to `findings`.
 */
function checkSetting(written: WrittenSetting, { path, findings }: ValueLocation): void {
  const reportError = (key: string, message: string, fix: string) =>
    findings.reportUnreadable([...path, key], findings.getPosition([...path, key]), [message, fix]);
  const { type, min, max, choices } = written;
  for (const [key, types] of Object.entries(typesAllowingKey))
    if (written[key as keyof typeof typesAllowingKey] !== null && !types.includes(type))
      reportError(key, `A setting of the type \`${type}\` has no \`${key}\`.`, 'Remove it.');
  if (type === 'integer' && max === null)
    return reportError('max', 'A setting of the type `integer` needs `max`.', 'Add the largest value that works.');
  if (type === 'choice' && choices === null)
    return reportError('choices', 'A setting of the type `choice` needs `choices`.', 'Add `choices: [one, other]`.');
  if (max !== null && max < (min ?? 0))
    return reportError('max', `\`max\` is below ${min ?? 0}.`, 'Raise it, or set `min`.');
  // An empty default is allowed even for a required text, since the user then has to fill it in.
  if (type === 'text' && written.default === '') return;
  const parsed = parseSettingValue(written.default, toParameter(/* key */ '', written));
  if ('reason' in parsed) reportError('default', `The default ${parsed.reason}.`, parsed.fix);
}

/**
 * The shape of one setting. It reads the keys, parses `min` and `max` in the setting's unit, and then checks the keys
 * against each other. Values that could not be read already have an error, and are not checked again.
 */
const settingShape = refineShape<SettingWithTextLimits, WrittenSetting>(
  settingKeysShape,
  /* result if unreadable */ { ...settingKeysShape.placeholder, min: null, max: null },
  (withTextLimits, location) => {
    const readLimit = (key: 'min' | 'max') => {
      const text = withTextLimits[key];
      const path = [...location.path, key];
      if (text === null || !location.findings.isValueValid(path)) return null;
      const parsed = parseAmount(text, { unit: withTextLimits.unit ?? '', min: -maxInteger, max: maxInteger });
      if ('value' in parsed) return parsed.value;
      reportInvalidValue({ ...location, path }, location.findings.getValuePosition(path), parsed.reason, parsed.fix);
      return null;
    };
    const written = { ...withTextLimits, min: readLimit('min'), max: readLimit('max') };
    if (location.findings.wasFullyRead(location.path)) checkSetting(written, location);
    return written;
  },
);

/** The shape of the key `settings` of a recipe or an action. */
export const settingDeclarationsShape: YamlShape<readonly Parameter[]> = transformShape(
  mapShape(variableNameShape, settingShape, 'settings by name', { max: 30 }),
  (settingEntries) => settingEntries.map(([key, written]) => toParameter(key, written)),
);

/** Parses a text as the value of a setting. Returns the value, or why it is invalid and how to fix it. */
export function parseSettingValue(
  text: string,
  parameter: Parameter,
): { readonly value: Setting } | { readonly reason: string; readonly fix: string } {
  const invalid = (what: string, fix: string) => ({ reason: `must be ${what}, not "${sanitiseInput(text)}"`, fix });
  switch (parameter.type) {
    case 'integer': {
      const parsed = parseAmount(text, parameter);
      return 'value' in parsed ? parsed : { fix: 'Change it, or `min` and `max` of the setting.', ...parsed };
    }
    case 'boolean': {
      const value = parseBooleanWord(text);
      return value === undefined ? invalid('true or false', 'Write `true` or `false`.') : { value };
    }
    case 'choice': {
      const values = parameter.choices.map(({ value }) => value);
      return values.includes(text)
        ? { value: text }
        : invalid('one of the choices', suggestKnownWord(text, values, 'They are'));
    }
    case 'text':
      if (/[\t\n]/.test(text) || findHiddenCharacter(text) !== -1)
        return invalid('one line without control characters', 'Remove them: they could break a configuration file.');
      if (text === '' && parameter.required) return invalid('a text', 'The setting is `required`.');
      return text.length > parameter.max
        ? invalid(`at most ${parameter.max} characters`, 'Raise `max`.')
        : { value: text };
  }
}
