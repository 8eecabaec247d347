import { LabError, suggestValue } from '../errors.ts';
import { formatList } from '../text/sentences.ts';
import { sanitiseInput } from '../text/printable.ts';
import { findMeasure, type Measure } from './units.ts';

/** The unit and range that an option, a setting, a field or a key accepts. */
export interface AmountSpec {
  /**
   * The unit of the result, of `min` and `max`, and of a number that is written without a unit: e.g. `ms`, `MiB`,
   * `kbit` or `%`. Any unknown unit, such as `replicas` or the empty string, means a plain count.
   */
  readonly unit: string;
  readonly min: number;
  readonly max: number;
  /** Set if the result need not be an integer. */
  readonly allowsFractions?: true;
  /** Set if only 0 can be written without a unit. */
  readonly needsUnit?: true;
}

/** Why a text is not an acceptable amount. */
export interface AmountError {
  /** The rest of a sentence that begins with the value's name, e.g. `must be at most 600 s, not 11m`. */
  readonly reason: string;
  /** Advice on how to write the amount. It only suggests a different amount for a plain count that is out of range. */
  readonly fix?: string;
  /** The suggested value, if `fix` names only one. */
  readonly suggestion?: string;
}

const decimalPattern = String.raw`(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?`;
/** A number without a unit: decimal, hexadecimal, octal or binary. */
const plainNumberPattern = new RegExp(`^(?:[-+]?${decimalPattern}|0x[\\da-f]+|0o[0-7]+|0b[01]+)$`, 'i');
/** One number with its unit, e.g. `1m` and then `30s` in `1m30s`. */
const partPattern = new RegExp(`(${decimalPattern})\\s*([^\\s\\d.,]+)\\s*`, 'giy');

/** Longer texts are rejected, which bounds the time that the patterns take. */
const maxTextLength = 64;

/** Parses a number as YAML 1.2 does, e.g. `+5`, `.5`, `1e3` or `0x10`. NaN for any other text. */
export const parseYamlNumber = (text: string): number =>
  text.length <= maxTextLength && plainNumberPattern.test(text) ? Number(text) : NaN;

/** Whether the text is a number such as `1.000`, in which the point could separate thousands. */
export const hasThousandsSeparator = (text: string): boolean => /^[-+]?[1-9]\d{0,2}\.000$/.test(text);

/**
 * Parses an amount: a number with or without a unit, e.g. `90`, `1m30s`, `1G` or `10 Mbit/s`. Returns its value in the
 * unit of `spec`, and never rounds. Returns an error if the text is unreadable, lacks a required unit, is ambiguous
 * (`1.000`), is out of range, or is not the required integer.
 */
export function parseAmount(
  input: string | number | boolean,
  spec: AmountSpec,
): { readonly value: number } | AmountError {
  const { unit, min, max } = spec;
  const text = toHalfWidth(String(input)).trim();
  const notInputPhrase = `not ${sanitiseInput(text)}`;
  const unitlessValue = parseYamlNumber(text);
  const value = Number.isNaN(unitlessValue) ? parseWithUnits(text, unit) : unitlessValue;
  if (!Number.isFinite(value)) return describeUnreadable(text, spec);
  const isUnitless = value === unitlessValue;
  if (spec.needsUnit && isUnitless && unitlessValue !== 0) return describeMissingUnit(text, spec);
  // `1.000` could mean 1 or 1000. For an amount with a unit, it is read as 1 if 1000 is out of range, since scripts
  // print seconds with three decimals.
  const couldMeanThousands = hasThousandsSeparator(text) && (unit === '' || value * 1000 <= max);
  if (!spec.allowsFractions && couldMeanThousands)
    return { reason: `must be ${describeInteger(unit)}, ${notInputPhrase}`, fix: `Use ${value * 1000} or ${value}` };
  if (value < min || value > max) {
    const [leastOrMost, limit] = value < min ? ['least', min] : ['most', max];
    const reason = `must be at ${leastOrMost} ${formatAmount(limit, unit)}, ${notInputPhrase}`;
    const isPlainCount = findMeasure(unit) === null;
    return isPlainCount ? { reason, ...suggestValue(limit) } : { reason };
  }
  // The comparison with 0 turns -0 into 0.
  if (spec.allowsFractions || Number.isInteger(value)) return { value: value === 0 ? 0 : value };
  return {
    reason: `must be ${describeInteger(unit)}, ${notInputPhrase}${isUnitless ? '' : ` (${value} ${unit})`}`,
  };
}

/**
 * Like {@link parseAmount}, but throws.
 * @param field the input field that the error refers to
 * @param name the value's name in the message. Default: the field
 * @throws LabError 'input/invalid' with this field
 */
export function requireAmount(input: string | number | boolean, spec: AmountSpec, field: string, name = field): number {
  const result = parseAmount(input, spec);
  if ('value' in result) return result.value;
  const { reason, ...advice } = result;
  throw new LabError('input/invalid', `\`${name}\` ${reason}.`, { field, ...advice });
}

/**
 * Parses the value of a command line option.
 * @param option the option's name, without `--`
 * @throws LabError 'input/invalid' with that name as the field
 */
export const parseOptionAmount = (option: string, text: string, spec: AmountSpec): number =>
  requireAmount(text, spec, option, `--${option}`);

/**
 * Formats an amount in the largest unit that divides it, e.g. `24 h` for 86400 s. {@link parseAmount} reads it as the
 * same amount.
 */
export function formatAmount(value: number, unit: string): string {
  const measure = findMeasure(unit);
  const isPlainCount = measure === null;
  if (isPlainCount || Math.abs(value) < 1000) return `${value} ${unit}`.trim();
  const isBinary = (unitName: string) => unitName.endsWith('iB');
  // Days are not used, and binary units (MiB) are not mixed with decimal ones (MB).
  const inLargerUnit = measure.units
    .filter((unitName) => unitName !== 'd' && isBinary(unitName) === isBinary(unit))
    .map((unitName) => ({ unitName, count: value / parseWithUnits(`1${unitName}`, unit) }))
    .findLast(({ count }) => Number.isInteger(count) && Math.abs(count) < Math.abs(value));
  return inLargerUnit === undefined ? `${value} ${unit}` : `${inLargerUnit.count} ${inLargerUnit.unitName}`;
}

/** Converts the full-width digits and letters of Asian keyboards to ASCII. Other signs stay: `10²` is not 102. */
const toHalfWidth = (text: string) => text.replaceAll(/[\uff01-\uff5e]/g, (wide) => wide.normalize('NFKC'));

const describeInteger = (unit: string) => (unit === '' ? 'a whole number' : `a whole number of ${unit}`);

/**
 * Parses an amount with units, e.g. `1m30s`. NaN unless every part has a unit that fits, and each unit is smaller than
 * the one before.
 */
function parseWithUnits(text: string, unit: string): number {
  if (text.length > maxTextLength) return NaN;
  const unsigned = text.replace(/^[-+]/, '');
  const parts = [...unsigned.matchAll(partPattern)];
  const measure = findMeasure(unit);
  const factorOf = (partUnit: string) => {
    // A plain count only accepts its own unit, e.g. `replicas`.
    if (measure === null) return partUnit === unit ? 1 : NaN;
    return measure.getFactor(partUnit, unit) ?? NaN;
  };
  const coversWholeText = parts.length > 0 && parts.map(([partText]) => partText).join('') === unsigned;
  if (!coversWholeText || (parts.length > 1 && measure?.allowsCompoundValues !== true)) return NaN;
  let [sum, previousFactor] = [0, Infinity];
  for (const [, number, partUnit = ''] of parts) {
    const factor = factorOf(partUnit);
    const isKnownUnit = !Number.isNaN(factor);
    if (!isKnownUnit || factor >= previousFactor) return NaN;
    sum += Number(number) * factor;
    previousFactor = factor;
  }
  // Remove floating-point noise: 1.1 s would be 1100.0000000000002 ms.
  return (text.startsWith('-') ? -1 : 1) * Number((sum / factorOf(unit)).toPrecision(15));
}

/** Builds the error for a text that is no amount at all, with advice on how to write one. */
function describeUnreadable(text: string, spec: AmountSpec): AmountError {
  const measure = findMeasure(spec.unit);
  const expectedKind = measure?.description ?? (spec.allowsFractions ? 'a number' : describeInteger(spec.unit));
  const reason = `must be ${expectedKind}, not ${text === '' ? 'empty' : `"${sanitiseInput(text)}"`}`;
  // Suggest `1.5` for `1,5`. Nothing is suggested for `1,500`, where the comma can also separate thousands.
  const withDecimalPoint = text.replace(/(?<=^\d+),(?=\d{1,2}(?![\d,]))/, '.');
  if (withDecimalPoint !== text && 'value' in parseAmount(withDecimalPoint, spec))
    return { reason, ...suggestValue(withDecimalPoint) };
  return { reason, fix: measure === null ? 'Write it in digits.' : describeHowToWrite(measure, spec) };
}

function describeHowToWrite({ units }: Measure, { unit, needsUnit }: AmountSpec): string {
  if (units.length === 1) return `Write a number, with or without ${unit}.`;
  return `Write a number with its unit: ${formatList(units, 'or')}.${needsUnit ? '' : ` A number alone is in ${unit}.`}`;
}

/** Builds the error for a missing unit, which offers the same number with each unit that would be valid. */
function describeMissingUnit(text: string, spec: AmountSpec): AmountError {
  const validSpellings = (findMeasure(spec.unit)?.units ?? [])
    // Microseconds are not offered.
    .filter((unit) => unit !== 'us')
    .map((unit) => `${text}${unit}`)
    .filter((spelling) => 'value' in parseAmount(spelling, spec));
  const reason = `must be a number with its unit, not "${sanitiseInput(text)}"`;
  return validSpellings.length === 0 ? { reason } : { reason, fix: `Write ${formatList(validSpellings, 'or')}.` };
}
