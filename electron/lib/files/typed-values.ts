import type { Setting } from '../../../shared/model/request.ts';

/**
 * Converts a YAML value to a setting without losing its spelling. YAML parses `10.10`, `0640` and `True` as 10.1, 640
 * and true, which would corrupt a text setting. So the source text is returned, unless the parsed number or boolean
 * prints as exactly that text.
 */
export const preserveSpelling = (parsedValue: unknown, sourceText: string): Setting =>
  (typeof parsedValue === 'number' || typeof parsedValue === 'boolean') && String(parsedValue) === sourceText
    ? parsedValue
    : sourceText;

/**
 * Parses `true` and `false`, 1 and 0, and the YAML 1.1 words `yes`, `no`, `on` and `off`, which people type everywhere.
 * Undefined for any other word.
 */
export const parseBooleanWord = (text: string): boolean | undefined => {
  if (/^(?:true|yes|on|1)$/i.test(text)) return true;
  return /^(?:false|no|off|0)$/i.test(text) ? false : undefined;
};
