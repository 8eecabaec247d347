import { numberIn, readAmount, type Wanted } from '../../shared/amounts/read-amount.ts';
import type { WireError } from '../../shared/errors.ts';
import type { Parameter, Setting } from '../../shared/model/request.ts';

/** The values of a form, as text, so that an error can be shown beside what was typed. */
export type Values = Record<string, Setting>;

/** Every parameter at its default. */
export function defaultsOf(parameters: readonly Parameter[]): Values {
  return Object.fromEntries(parameters.map(({ key, default: value }) => [key, value]));
}

/** The values to send. Empty numbers are left out, so that their defaults are used. A text can be empty. */
export function filledIn(values: Values, parameters: readonly Parameter[]): Record<string, Setting> {
  const texts = new Set(parameters.filter(({ type, default: value }) => type === 'text' && value !== '').map(keyOf));
  return Object.fromEntries(Object.entries(values).filter(([key, value]) => value !== '' || texts.has(key)));
}

/**
 * What stands after the field of an amount: its unit, or what the text is in that unit if it has its own, e.g.
 * `= 1024 MiB` for `1G`.
 */
export function unitAfter(text: string, wanted: Wanted): string {
  if (text.trim() === '' || !Number.isNaN(numberIn(text.trim()))) return wanted.unit;
  const read = readAmount(text, wanted);
  return 'value' in read ? `= ${read.value} ${wanted.unit}` : '';
}

/**
 * The key of the field that an error belongs to, without `settings.` and the line of a lab file. Null if it is none of
 * `keys`.
 */
export function fieldAmong(error: WireError | null, keys: readonly string[]): string | null {
  if (error?.field === undefined) return null;
  const key = error.field.replace(/^line \d+:\s*/, '').replace(/^settings\./, '');
  return keys.includes(key) ? key : null;
}

/**
 * Replaces the keys in an error message with the titles in the form: "Election timer must be …" for
 * "`settings.electionTimer` must be …".
 */
export function inTitles(text: string, titles: readonly (readonly [key: string, title: string])[]): string {
  return titles.reduce(
    (titled, [key, title]) => titled.replaceAll(`\`${key}\``, title).replaceAll(`\`settings.${key}\``, title),
    text,
  );
}

/** Keys with their titles, for {@link inTitles}. */
export function titlesOf(parameters: readonly Parameter[]): readonly (readonly [string, string])[] {
  return parameters.map(({ key, title }) => [key, title] as const);
}

const keyOf = ({ key }: Parameter): string => key;
