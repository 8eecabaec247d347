import type { Setting } from '../../../shared/model/request.ts';

/**
 * Returns a YAML value as a setting without losing its spelling. YAML parses `10.10`, `0640` and `True` as 10.1, 640
 * and true, but only the setting knows whether it is text. So a value stays text unless its number or boolean is
 * printed exactly as it was written.
 */
export const preserveSpelling = (value: unknown, text: string): Setting =>
  (typeof value === 'number' || typeof value === 'boolean') && String(value) === text ? value : text;

/**
 * Parses `true` and `false`, 1 and 0, and the YAML 1.1 words `yes`, `no`, `on` and `off`, which people type everywhere.
 * Undefined for any other word.
 */
export const parseBooleanWord = (text: string): boolean | undefined => {
  if (/^(?:true|yes|on|1)$/i.test(text)) return true;
  return /^(?:false|no|off|0)$/i.test(text) ? false : undefined;
};
