import { isMap, isScalar, isSeq } from 'yaml';
import { hasThousands, numberIn } from '../../shared/amounts/read-amount.ts';

/**
 * A part of a YAML file as plain data, in which no value has lost its spelling. YAML takes `10.10`, `0640` and `True` for 10.1, 640 and true,
 * but only the setting knows whether it is text. So these stay text, and a value is a number or a boolean only if that is written the same way.
 * @returns null for a value that is missing
 */
export function asTyped(part: unknown): unknown {
  if (isSeq(part)) return part.items.map(asTyped);
  if (isMap(part))
    return Object.fromEntries(part.items.map(({ key, value }) => [String(asTyped(key)), asTyped(value)]));
  if (!isScalar(part)) return null;
  const { value, source } = part;
  const isConverted = typeof value === 'number' || typeof value === 'boolean';
  return isConverted && source !== undefined && source !== String(value) ? source : value;
}

/** The whole number that a text is in the core schema of YAML 1.2, e.g. `+5`, `3.0`, `1e3` or `0x10`. Anything else is returned as it is. */
export function wholeNumberOr<T>(value: T): T | number {
  if (typeof value !== 'string' || hasThousands(value)) return value;
  return Number.isSafeInteger(numberIn(value)) ? numberIn(value) : value;
}
