import { stringify } from 'yaml';
import { normaliseLineEnds } from './decode-text.ts';
import { YamlText } from './yaml-text.ts';

/**
 * Serialises values as YAML that Quorate reads back as the same values. Long lines are not folded, so that a preseed
 * stays as it was written.
 */
export function serialiseYaml(values: object): string {
  const text = stringify(values, { lineWidth: 0, aliasDuplicateObjects: false });
  const valuesReadBack = new YamlText(normaliseLineEnds(text)).map;
  const survivesRoundTrip = JSON.stringify(valuesReadBack) === JSON.stringify(values);
  if (survivesRoundTrip) return text;
  // The reader replaces curly quotes and unusual spaces, because it assumes that they were pasted by mistake. It leaves
  // escapes alone, so write them as escapes.
  const quotingOptions = {
    defaultStringType: 'QUOTE_DOUBLE',
    defaultKeyType: 'PLAIN',
    doubleQuotedAsJSON: true,
  } as const;
  return stringify(values, { lineWidth: 0, aliasDuplicateObjects: false, ...quotingOptions }).replaceAll(
    /[^\S \n]|[“”„‘’‚]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
