import { parseBooleanWord } from '../../lib/files/typed-values.ts';
import { hasThousandsSeparator, requireAmount, parseYamlNumber } from '../../../shared/amounts/parse-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import type { Parameter, Setting } from '../../../shared/model/request.ts';
import { normaliseLineEnds } from '../../lib/files/decode-text.ts';
import { ErrorCollector } from '../../lib/error-collector.ts';

/**
 * Validates the settings of a recipe or action against its parameters, and fills in the defaults.
 * @param owner what has these settings, for error messages
 * @param parentField the name of the field that contains them
 * @throws LabError 'input/unknown' | 'input/invalid' with the field `PARENT.KEY`, e.g. `settings.tls`. If several
 *   values are invalid, the further errors are in `others`
 */
export function validateSettings(
  given: Readonly<Record<string, Setting>>,
  parameters: readonly Parameter[],
  owner: 'recipe' | 'action' = 'recipe',
  parentField = 'settings',
): Readonly<Record<string, Setting>> {
  const errors = new ErrorCollector();
  const settings = collectSettings(given, parameters, errors, owner, parentField);
  errors.throwIfAny();
  return settings;
}

/**
 * Like {@link validateSettings}, but adds errors to `errors` instead of throwing. Invalid values are replaced with
 * their defaults.
 */
export function collectSettings(
  given: Readonly<Record<string, Setting>>,
  parameters: readonly Parameter[],
  errors: ErrorCollector,
  owner: 'recipe' | 'action' = 'recipe',
  parentField = 'settings',
): Readonly<Record<string, Setting>> {
  for (const key of Object.keys(given)) {
    if (parameters.some((parameter) => parameter.key === key)) continue;
    const known = parameters.map((parameter) => parameter.key).join(', ');
    const fix = known === '' ? 'It has no settings.' : `Available settings: ${known}.`;
    const message = `This ${owner} has no setting "${truncateUserInput(key)}".`;
    errors.add(new LabError('input/unknown', message, { field: `${parentField}.${key}`, fix }));
  }
  const settings = parameters.map((parameter) => {
    const { key } = parameter;
    const value = (Object.hasOwn(given, key) ? given[key] : undefined) ?? parameter.default;
    return [
      key,
      errors.attempt(() => readSetting(value, parameter, `${parentField}.${key}`), parameter.default),
    ] as const;
  });
  return Object.fromEntries(settings);
}

/**
 * Formats a field for a message. Fields number the actions of `then` from 0, but messages number all list items from 1.
 */
const formatField = (field: string) => field.replace(/(?<=^then\.)\d+/, (index) => String(Number(index) + 1));

/**
 * Validates one value against the type of its parameter: an integer, a text, a boolean or a choice.
 * @throws LabError
 */
function readSetting(value: Setting, parameter: Parameter, field: string): Setting {
  if (parameter.type === 'integer') return requireAmount(value, parameter, field, formatField(field));
  if (parameter.type === 'text') return readText(String(value), parameter, field);
  const text =
    parameter.type === 'boolean'
      ? String(parseBooleanWord(String(value)) ?? value)
      : resolveChoice(String(value), parameter.choices);
  const allowed = parameter.type === 'boolean' ? ['true', 'false'] : parameter.choices.map((choice) => choice.value);
  if (!allowed.includes(text)) {
    throw new LabError(
      'input/invalid',
      `\`${formatField(field)}\` must be ${allowed.join(' or ')}, not "${truncateUserInput(text)}".`,
      {
        field,
      },
    );
  }
  return parameter.type === 'boolean' ? text === 'true' : text;
}

/**
 * Resolves a choice by its value, or by its title in forms, e.g. `tls` for `ssl`. Returns `word` unchanged if nothing
 * matches.
 */
function resolveChoice(word: string, choices: readonly { readonly value: string; readonly title: string }[]): string {
  // Also try the word as a number in its plain form, e.g. `1.5` for `1.50`.
  const spellings = hasThousandsSeparator(word) ? [word] : [word, String(parseYamlNumber(word))];
  const exactMatch = spellings.find((one) => choices.some(({ value }) => value === one));
  if (exactMatch !== undefined) return exactMatch;
  // Ignore case and Unicode width, and treat `tls` and `ssl` as the same word.
  const normalise = (text: string) => text.normalize('NFKC').toLowerCase().replace(/^tls$/, 'ssl');
  return choices.find(({ value, title }) => [value, title].map(normalise).includes(normalise(word)))?.value ?? word;
}

/**
 * Validates a text setting: whether it may be empty, its length and its characters. `parameter.lines` allows several
 * lines.
 */
function readText(given: string, parameter: Extract<Parameter, { type: 'text' }>, field: string): string {
  // Normalise line endings, since a shell passes those of a file unchanged: `--set key="$(cat FILE)"`.
  const text = parameter.lines === true ? normaliseLineEnds(given) : given;
  const invalid = (why: string) => new LabError('input/invalid', `\`${formatField(field)}\` ${why}.`, { field });
  if (parameter.required === true && text.trim() === '') throw invalid('must not be empty');
  if (text.length > parameter.max)
    throw invalid(`has ${text.length} characters, but at most ${parameter.max} are allowed`);
  // A text with several lines may contain tabs and line feeds.
  const forbiddenCharacters = parameter.lines === true ? /[\u0000-\u0008\u000b-\u001f\u007f]/ : /[\u0000-\u001f\u007f]/;
  if (forbiddenCharacters.test(text)) throw invalid('contains control characters');
  return text;
}

/** Shortens user input for an error message. */
export function truncateUserInput(text: string): string {
  return text.length > 40 ? `${text.slice(0, 40)}…` : text;
}
