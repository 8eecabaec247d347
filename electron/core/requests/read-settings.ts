import { parseBooleanWord } from '../../lib/files/typed-values.ts';
import { hasThousandsSeparator, requireAmount, parseYamlNumber } from '../../../shared/amounts/parse-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import type { Parameter, Setting } from '../../../shared/model/request.ts';
import { normaliseLineEnds } from '../../lib/files/decode-text.ts';
import { ErrorCollector } from '../../lib/error-collector.ts';
import { secretMarkerPattern } from '../../../shared/model/secret-markers.ts';

/**
 * Validates the settings of a recipe or action against its parameters, and fills in the defaults.
 * @param owner whose settings they are, for error messages
 * @param parentField the field that contains the settings. An error is attributed to e.g. `settings.tls`
 * @throws LabError 'input/unknown' | 'input/invalid' for the first bad setting, with further errors in its `others`
 */
export function validateSettings(
  input: Readonly<Record<string, Setting>>,
  parameters: readonly Parameter[],
  owner: 'recipe' | 'action' = 'recipe',
  parentField = 'settings',
): Readonly<Record<string, Setting>> {
  const errors = new ErrorCollector();
  const settings = collectSettings(input, parameters, errors, owner, parentField);
  errors.throwIfAny();
  return settings;
}

/**
 * Like {@link validateSettings}, but adds errors to `errors` instead of throwing. Invalid values are replaced with
 * their defaults.
 */
export function collectSettings(
  input: Readonly<Record<string, Setting>>,
  parameters: readonly Parameter[],
  errors: ErrorCollector,
  owner: 'recipe' | 'action' = 'recipe',
  parentField = 'settings',
): Readonly<Record<string, Setting>> {
  for (const key of Object.keys(input)) {
    if (parameters.some((parameter) => parameter.key === key)) continue;
    const knownKeys = parameters.map((parameter) => parameter.key).join(', ');
    const fix = knownKeys === '' ? 'It has no settings.' : `Available settings: ${knownKeys}.`;
    const message = `This ${owner} has no setting "${truncateUserInput(key)}".`;
    errors.add(new LabError('input/unknown', message, { field: `${parentField}.${key}`, fix }));
  }
  const settings = parameters.map((parameter) => {
    const { key } = parameter;
    const value = (Object.hasOwn(input, key) ? input[key] : undefined) ?? parameter.default;
    const validValue = errors.attempt(
      () => validateSetting(value, parameter, `${parentField}.${key}`),
      parameter.default,
    );
    return [key, validValue] as const;
  });
  return Object.fromEntries(settings);
}

/**
 * Formats a field's path for a message. A lab file lists its follow-ups under `then`. Paths count them from 0, but
 * users count from 1, so `then.0.on` becomes `then.1.on`.
 */
const formatField = (field: string) => field.replace(/(?<=^then\.)\d+/, (index) => String(Number(index) + 1));

/**
 * Validates one value against the type of its parameter: an integer, a text, a boolean or a choice.
 * @throws LabError
 */
function validateSetting(value: Setting, parameter: Parameter, field: string): Setting {
  if (parameter.type === 'integer') return requireAmount(value, parameter, field, formatField(field));
  if (parameter.type === 'text') return validateText(String(value), parameter, field);
  if (parameter.type === 'boolean') {
    const text = String(parseBooleanWord(String(value)) ?? value);
    return requireOneOf(text, ['true', 'false'], field) === 'true';
  }
  const choiceValues = parameter.choices.map((choice) => choice.value);
  return requireOneOf(resolveChoice(String(value), parameter.choices), choiceValues, field);
}

/** Returns the text if it is one of the allowed values. @throws LabError 'input/invalid' */
function requireOneOf(text: string, allowedValues: readonly string[], field: string): string {
  if (allowedValues.includes(text)) return text;
  const message = `\`${formatField(field)}\` must be ${allowedValues.join(' or ')}, not "${truncateUserInput(text)}".`;
  throw new LabError('input/invalid', message, { field });
}

/**
 * Returns the value of the choice that the input names, by its value or by its title. Returns the input unchanged if no
 * choice matches.
 */
function resolveChoice(input: string, choices: readonly { readonly value: string; readonly title: string }[]): string {
  // Also try the input as a number in its plain form, e.g. `1.5` for `1.50`. The exception is input such as `1.000`,
  // which could mean one or a thousand.
  const spellings = hasThousandsSeparator(input) ? [input] : [input, String(parseYamlNumber(input))];
  const exactMatch = spellings.find((one) => choices.some(({ value }) => value === one));
  if (exactMatch !== undefined) return exactMatch;
  // Otherwise match loosely: ignore case and full-width characters, and accept the input `tls` for the choice `ssl`, or
  // the reverse.
  const normalise = (text: string) => text.normalize('NFKC').toLowerCase().replace(/^tls$/, 'ssl');
  return choices.find(({ value, title }) => [value, title].map(normalise).includes(normalise(input)))?.value ?? input;
}

/** Validates a text setting: whether it may be empty, its length and its characters. */
function validateText(input: string, parameter: Extract<Parameter, { type: 'text' }>, field: string): string {
  const isMultiline = parameter.lines === true;
  // Normalise line endings, since a shell passes those of a file unchanged: `--set key="$(cat FILE)"`.
  const text = isMultiline ? normaliseLineEnds(input) : input;
  const createInvalidError = (why: string) =>
    new LabError('input/invalid', `\`${formatField(field)}\` ${why}.`, { field });
  if (parameter.required === true && text.trim() === '') throw createInvalidError('must not be empty');
  // The text is validated again with the values of its markers.
  if (text.replaceAll(secretMarkerPattern, '').length > parameter.max)
    throw createInvalidError(`has ${text.length} characters, but at most ${parameter.max} are allowed`);
  // A text with several lines may contain tabs and line feeds.
  const forbiddenCharacters = isMultiline ? /[\u0000-\u0008\u000b-\u001f\u007f]/ : /[\u0000-\u001f\u007f]/;
  if (forbiddenCharacters.test(text)) throw createInvalidError('contains control characters');
  return text;
}

/** Shortens user input for an error message. */
export function truncateUserInput(text: string): string {
  return text.length > 40 ? `${text.slice(0, 40)}…` : text;
}
