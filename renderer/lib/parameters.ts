import { parseYamlNumber, parseAmount, type AmountSpec } from '../../shared/amounts/parse-amount.ts';
import type { WireError } from '../../shared/errors.ts';
import type { Parameter, Setting } from '../../shared/model/request.ts';

/**
 * The values of a form for a recipe's or action's parameters. They are stored as the user entered them, even if
 * invalid.
 */
export type ParameterValues = Record<string, Setting>;

/** Returns the form values with every parameter at its default. */
export function getParameterDefaults(parameters: readonly Parameter[]): ParameterValues {
  return Object.fromEntries(parameters.map(({ key, default: value }) => [key, value]));
}

/**
 * Returns the form values to send. Empty fields are left out, so that their defaults apply. The exception is a text
 * field whose default is not empty, because the user may have cleared it on purpose.
 */
export function omitEmptyValues(values: ParameterValues, parameters: readonly Parameter[]): Record<string, Setting> {
  const clearableKeys = new Set(
    parameters.filter(({ type, default: defaultValue }) => type === 'text' && defaultValue !== '').map(getKey),
  );
  return Object.fromEntries(Object.entries(values).filter(([key, value]) => value !== '' || clearableKeys.has(key)));
}

/**
 * Returns the suffix that is shown after a numeric field: its unit, or the converted value if the text has its own
 * unit, e.g. `= 1024 MiB` for `1G`. Empty if the text is invalid.
 */
export function formatUnitSuffix(text: string, amountSpec: AmountSpec): string {
  const isEmptyOrPlainNumber = text.trim() === '' || !Number.isNaN(parseYamlNumber(text.trim()));
  if (isEmptyOrPlainNumber) return amountSpec.unit;
  const parsed = parseAmount(text, amountSpec);
  return 'value' in parsed ? `= ${parsed.value} ${amountSpec.unit}` : '';
}

/**
 * Returns the key of the form field that an error belongs to, ignoring the prefixes `settings.` and `line N:`. Returns
 * null if it is not one of `keys`.
 */
export function findErrorField(error: WireError | null, keys: readonly string[]): string | null {
  if (error?.field === undefined) return null;
  const key = error.field.replace(/^line \d+:\s*/, '').replace(/^settings\./, '');
  return keys.includes(key) ? key : null;
}

/**
 * Replaces the keys in an error message with the titles of the form's fields, e.g. "`settings.electionTimer` must be …"
 * becomes "Election timer must be …".
 */
export function replaceKeysWithTitles(
  text: string,
  titles: readonly (readonly [key: string, title: string])[],
): string {
  return titles.reduce(
    (result, [key, title]) => result.replaceAll(`\`${key}\``, title).replaceAll(`\`settings.${key}\``, title),
    text,
  );
}

/** Pairs the key of each parameter with its title, for {@link replaceKeysWithTitles}. */
export function listParameterTitles(parameters: readonly Parameter[]): readonly (readonly [string, string])[] {
  return parameters.map(({ key, title }) => [key, title] as const);
}

const getKey = ({ key }: Parameter): string => key;
