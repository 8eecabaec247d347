import { LabError, suggesting } from '../errors.ts';
import { listed } from '../text/sentences.ts';
import { shown } from '../text/printable.ts';
import { measureOf, type Measure } from './units.ts';

/** The amounts that an option, a setting, a field or a key takes. */
export interface Wanted {
  /**
   * Of the result, of the limits, and of a number without a unit: e.g. `ms`, `MiB`, `kbit` or `%`. Anything else is
   * counted.
   */
  readonly unit: string;
  readonly min: number;
  readonly max: number;
  /** The result does not have to be whole. */
  readonly fractions?: true;
  /** Only 0 can be written without a unit. */
  readonly needsUnit?: true;
}

/** Why a text is not a wanted amount. */
export interface NoAmount {
  /** Follows the name of the value, e.g. `must be at most 600 s, not 11m`. */
  readonly why: string;
  /** Never names another amount than the one that was written. Only a count is offered its nearest limit. */
  readonly fix?: string;
  /** The value, if `fix` names only one. */
  readonly suggestion?: string;
}

const decimal = String.raw`(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?`;
const plainNumber = new RegExp(`^(?:[-+]?${decimal}|0x[\\da-f]+|0o[0-7]+|0b[01]+)$`, 'i');
const part = new RegExp(`(${decimal})\\s*([^\\s\\d.,]+)\\s*`, 'giy');

/** More than any amount needs. It keeps the time of the patterns short. */
const longest = 64;

/** The number that a text is in YAML 1.2, e.g. `+5`, `.5`, `1e3` or `0x10`. NaN for any other text. */
export const numberIn = (text: string): number =>
  text.length <= longest && plainNumber.test(text) ? Number(text) : NaN;

/** Whether a point could separate thousands, as in `1.000`, which would otherwise be read as 1. */
export const hasThousands = (text: string): boolean => /^[-+]?[1-9]\d{0,2}\.000$/.test(text);

/**
 * Reads a number with or without a unit, e.g. `90`, `1m30s`, `1G` or `10 Mbit/s`, into the wanted unit. It never
 * rounds.
 */
export function readAmount(given: string | number | boolean, wanted: Wanted): { readonly value: number } | NoAmount {
  const { unit, min, max } = wanted;
  const text = narrow(String(given)).trim();
  const not = `not ${shown(text)}`;
  const bare = numberIn(text);
  const value = Number.isNaN(bare) ? withUnits(text, unit) : bare;
  if (!Number.isFinite(value)) return unreadable(text, wanted);
  if (wanted.needsUnit && value === bare && bare !== 0) return withoutUnit(text, wanted);
  // Scripts print seconds with three decimals. That is clear where a thousand times as many are too much.
  if (!wanted.fractions && hasThousands(text) && (unit === '' || value * 1000 <= max))
    return { why: `must be ${wholeNumberOf(unit)}, ${not}`, fix: `Use ${value * 1000} or ${value}` };
  if (value < min || value > max) {
    const [side, limit] = value < min ? ['least', min] : ['most', max];
    const why = `must be at ${side} ${amountText(limit, unit)}, ${not}`;
    return measureOf(unit) === null ? { why, ...suggesting(limit) } : { why };
  }
  if (wanted.fractions || Number.isInteger(value)) return { value: value === 0 ? 0 : value };
  return { why: `must be ${wholeNumberOf(unit)}, ${not}${value === bare ? '' : ` (${value} ${unit})`}` };
}

/**
 * Like {@link readAmount}, for one value of a call.
 * @param name how the message calls it. Default: the field
 * @throws LabError 'input/invalid' with this field
 */
export function needAmount(given: string | number | boolean, wanted: Wanted, field: string, name = field): number {
  const read = readAmount(given, wanted);
  if ('value' in read) return read.value;
  const { why, ...advice } = read;
  throw new LabError('input/invalid', `\`${name}\` ${why}.`, { field, ...advice });
}

/**
 * The value of an option of the command line.
 * @param option without `--`
 * @throws LabError 'input/invalid' with it as the field
 */
export const optionAmount = (option: string, text: string, wanted: Wanted): number =>
  needAmount(text, wanted, option, `--${option}`);

/** A limit for people, e.g. `24 h` for 86400 s. {@link readAmount} reads it as the same amount. */
export function amountText(value: number, unit: string): string {
  const measure = measureOf(unit);
  if (measure === null || Math.abs(value) < 1000) return `${value} ${unit}`.trim();
  const isBinary = (one: string) => one.endsWith('iB');
  const larger = measure.units
    .filter((one) => one !== 'd' && isBinary(one) === isBinary(unit))
    .map((one) => ({ one, count: value / withUnits(`1${one}`, unit) }))
    .findLast(({ count }) => Number.isInteger(count) && Math.abs(count) < Math.abs(value));
  return larger === undefined ? `${value} ${unit}` : `${larger.count} ${larger.one}`;
}

/** Asian keyboards type wide digits and letters. Other signs stay: `10²` is not 102. */
const narrow = (text: string) => text.replaceAll(/[\uff01-\uff5e]/g, (wide) => wide.normalize('NFKC'));

const wholeNumberOf = (unit: string) => (unit === '' ? 'a whole number' : `a whole number of ${unit}`);

/** NaN unless every part has a unit that fits, and each is smaller than the one before. */
function withUnits(text: string, unit: string): number {
  if (text.length > longest) return NaN;
  const unsigned = text.replace(/^[-+]/, '');
  const parts = [...unsigned.matchAll(part)];
  const measure = measureOf(unit);
  const factorOf = (one: string) =>
    measure === null ? (one === unit ? 1 : NaN) : (measure.factorOf(one, unit) ?? NaN);
  const isAll = parts.length > 0 && parts.map(([all]) => all).join('') === unsigned;
  if (!isAll || (parts.length > 1 && measure?.hasSums !== true)) return NaN;
  let [sum, before] = [0, Infinity];
  for (const [, number, one = ''] of parts) {
    const factor = factorOf(one);
    if (!(factor < before)) return NaN;
    sum += Number(number) * factor;
    before = factor;
  }
  // In binary, 1.1 s are 1100.0000000000002 ms.
  return (text.startsWith('-') ? -1 : 1) * Number((sum / factorOf(unit)).toPrecision(15));
}

function unreadable(text: string, wanted: Wanted): NoAmount {
  const measure = measureOf(wanted.unit);
  const what = measure?.what ?? (wanted.fractions ? 'a number' : wholeNumberOf(wanted.unit));
  const why = `must be ${what}, not ${text === '' ? 'empty' : `"${shown(text)}"`}`;
  // Before three digits, a comma can also separate thousands.
  const withPoint = text.replace(/(?<=^\d+),(?=\d{1,2}(?![\d,]))/, '.');
  if (withPoint !== text && 'value' in readAmount(withPoint, wanted)) return { why, ...suggesting(withPoint) };
  return { why, fix: measure === null ? 'Write it in digits.' : howToWrite(measure, wanted) };
}

function howToWrite({ units }: Measure, { unit, needsUnit }: Wanted): string {
  if (units.length === 1) return `Write a number, with or without ${unit}.`;
  return `Write a number with its unit: ${listed(units, 'or')}.${needsUnit ? '' : ` A number alone is in ${unit}.`}`;
}

/** Offers the same number with each unit that would be valid. */
function withoutUnit(text: string, wanted: Wanted): NoAmount {
  const valid = (measureOf(wanted.unit)?.units ?? [])
    .filter((unit) => unit !== 'us')
    .map((unit) => `${text}${unit}`)
    .filter((one) => 'value' in readAmount(one, wanted));
  const why = `must be a number with its unit, not "${shown(text)}"`;
  return valid.length === 0 ? { why } : { why, fix: `Write ${listed(valid, 'or')}.` };
}
