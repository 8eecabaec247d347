import { truthIn } from '../../lib/files/typed-values.ts';
import { hasThousands, needAmount, numberIn } from '../../../shared/amounts/read-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import type { Parameter, Setting } from '../../../shared/model/request.ts';
import { plainLines } from '../../lib/files/decode-text.ts';
import { AllErrors } from '../../lib/all-errors.ts';

/**
 * Validates settings and fills in the defaults.
 * @param of who has these settings, for error messages
 * @param under name of the field that contains them
 * @throws LabError 'input/unknown' | 'input/invalid' with the field `UNDER.KEY`, e.g. `settings.tls`. If several values
 *   are invalid, the rest is in `others`
 */
export function readSettings(
  given: Readonly<Record<string, Setting>>,
  parameters: readonly Parameter[],
  of: 'recipe' | 'action' = 'recipe',
  under = 'settings',
): Readonly<Record<string, Setting>> {
  const errors = new AllErrors();
  const settings = collectSettings(given, parameters, errors, of, under);
  errors.end();
  return settings;
}

/**
 * Like {@link readSettings}, but adds the errors to these. Values that are not valid are replaced by their defaults.
 */
export function collectSettings(
  given: Readonly<Record<string, Setting>>,
  parameters: readonly Parameter[],
  errors: AllErrors,
  of: 'recipe' | 'action' = 'recipe',
  under = 'settings',
): Readonly<Record<string, Setting>> {
  for (const key of Object.keys(given)) {
    if (parameters.some((parameter) => parameter.key === key)) continue;
    const known = parameters.map((parameter) => parameter.key).join(', ');
    const fix = known === '' ? 'It has no settings.' : `Available settings: ${known}.`;
    const message = `This ${of} has no setting "${shorten(key)}".`;
    errors.add(new LabError('input/unknown', message, { field: `${under}.${key}`, fix }));
  }
  const settings = parameters.map((parameter) => {
    const { key } = parameter;
    const value = (Object.hasOwn(given, key) ? given[key] : undefined) ?? parameter.default;
    return [key, errors.of(() => readSetting(value, parameter, `${under}.${key}`), parameter.default)] as const;
  });
  return Object.fromEntries(settings);
}

/** Fields count the actions of `then` from 0, and messages count the items of all lists from 1. */
const nameOf = (field: string) => field.replace(/(?<=^then\.)\d+/, (index) => String(Number(index) + 1));

function readSetting(value: Setting, parameter: Parameter, field: string): Setting {
  if (parameter.type === 'integer') return needAmount(value, parameter, field, nameOf(field));
  if (parameter.type === 'text') return readText(String(value), parameter, field);
  const text =
    parameter.type === 'boolean' ? String(truthIn(String(value)) ?? value) : choiceOf(String(value), parameter.choices);
  const allowed = parameter.type === 'boolean' ? ['true', 'false'] : parameter.choices.map((choice) => choice.value);
  if (!allowed.includes(text)) {
    throw new LabError(
      'input/invalid',
      `\`${nameOf(field)}\` must be ${allowed.join(' or ')}, not "${shorten(text)}".`,
      {
        field,
      },
    );
  }
  return parameter.type === 'boolean' ? text === 'true' : text;
}

/** Also finds a choice by what forms call it, e.g. `tls` for `ssl`. */
function choiceOf(word: string, choices: readonly { readonly value: string; readonly title: string }[]): string {
  const same = [word, ...(hasThousands(word) ? [] : [String(numberIn(word))])].find((one) =>
    choices.some(({ value }) => value === one),
  );
  if (same !== undefined) return same;
  const plain = (text: string) => text.normalize('NFKC').toLowerCase().replace(/^tls$/, 'ssl');
  return choices.find(({ value, title }) => [value, title].map(plain).includes(plain(word)))?.value ?? word;
}

function readText(given: string, parameter: Extract<Parameter, { type: 'text' }>, field: string): string {
  // A shell passes a file with the line ends that it has: `--set key="$(cat FILE)"`.
  const text = parameter.lines === true ? plainLines(given) : given;
  const invalid = (why: string) => new LabError('input/invalid', `\`${nameOf(field)}\` ${why}.`, { field });
  if (parameter.required === true && text.trim() === '') throw invalid('must not be empty');
  if (text.length > parameter.max)
    throw invalid(`has ${text.length} characters, but at most ${parameter.max} are allowed`);
  const control = parameter.lines === true ? /[\u0000-\u0008\u000b-\u001f\u007f]/ : /[\u0000-\u001f\u007f]/;
  if (control.test(text)) throw invalid('contains control characters');
  return text;
}

/** Shortens user input for an error message. */
export function shorten(text: string): string {
  return text.length > 40 ? `${text.slice(0, 40)}…` : text;
}
