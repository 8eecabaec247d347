import type { Setting } from '../../../shared/model/request.ts';

/**
 * A value of YAML that has not lost its spelling. YAML takes `10.10`, `0640` and `True` for 10.1, 640 and true, but
 * only the setting knows whether it is text. So these stay text, and a value is a number or a boolean only if that is
 * written the same way.
 */
export const asTyped = (value: unknown, text: string): Setting =>
  (typeof value === 'number' || typeof value === 'boolean') && String(value) === text ? value : text;

/**
 * True or false, also as 1 and 0 and in the words of YAML 1.1, which people type everywhere. Undefined for any other
 * word.
 */
export const truthIn = (text: string): boolean | undefined =>
  /^(?:true|yes|on|1)$/i.test(text) ? true : /^(?:false|no|off|0)$/i.test(text) ? false : undefined;
