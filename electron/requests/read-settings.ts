import { LabError } from '../../shared/errors.ts';
import type { Parameter, Setting } from '../../shared/request.ts';
import { plainLines } from '../files/decode-text.ts';
import { AllErrors } from './all-errors.ts';

export interface Bounds {
  readonly field: string;
  readonly unit: string;
  readonly min: number;
  readonly max: number;
}

/** Validates a whole number, which can also be text. @throws LabError 'input/invalid' with the field of `bounds` */
export function readInteger(value: Setting, { field, unit, min, max }: Bounds): number {
  const number = typeof value === 'string' && /^-?\d{1,15}$/.test(value) ? Number(value) : value;
  const invalid = (expected: string, fix?: string) =>
    new LabError('input/invalid', `\`${field}\` must be ${expected}, not ${shorten(String(value)) || 'empty'}.`, {
      field,
      ...(fix === undefined ? {} : { fix }),
    });
  const withUnit = (limit: number) => (unit === '' ? String(limit) : `${limit} ${unit}`);
  if (typeof number !== 'number' || !Number.isInteger(number)) throw invalid('a whole number');
  if (number < min) throw invalid(`at least ${withUnit(min)}`, `Use ${min}`);
  if (number > max) throw invalid(`at most ${withUnit(max)}`, `Use ${max}`);
  return number;
}

/**
 * Validates settings and fills in the defaults.
 * @param of who has these settings, for error messages
 * @param under name of the field that contains them
 * @throws LabError 'input/unknown' | 'input/invalid' with the field `UNDER.KEY`, e.g. `settings.tls`. If several values are invalid, the
 * rest is in `others`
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

/** Like {@link readSettings}, but adds the errors to these. Values that are not valid are replaced by their defaults. */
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

function readSetting(value: Setting, parameter: Parameter, field: string): Setting {
  if (parameter.type === 'integer') return readInteger(value, { ...parameter, field });
  if (parameter.type === 'text') return readText(String(value), parameter, field);
  const text = parameter.type === 'boolean' ? truthOf(value) : String(value);
  const allowed = parameter.type === 'boolean' ? ['true', 'false'] : parameter.choices.map((choice) => choice.value);
  if (!allowed.includes(text)) {
    throw new LabError('input/invalid', `\`${field}\` must be ${allowed.join(' or ')}, not "${shorten(text)}".`, {
      field,
    });
  }
  return parameter.type === 'boolean' ? text === 'true' : text;
}

/** `true` and `false` for the other words of YAML 1.1, which people also type. */
export function truthOf(value: Setting): string {
  const word = String(value).toLowerCase();
  if (['yes', 'on'].includes(word)) return 'true';
  return ['no', 'off'].includes(word) ? 'false' : word;
}

function readText(given: string, parameter: Extract<Parameter, { type: 'text' }>, field: string): string {
  // A shell passes a file with the line ends that it has: `--set key="$(cat FILE)"`.
  const text = parameter.lines === true ? plainLines(given) : given;
  const invalid = (why: string) => new LabError('input/invalid', `\`${field}\` ${why}.`, { field });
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
