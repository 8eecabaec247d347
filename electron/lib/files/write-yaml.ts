import { stringify } from 'yaml';
import { normaliseLineEnds } from './decode-text.ts';
import { YamlText } from './yaml-text.ts';

/**
 * Serialises values as YAML that Quorate reads back as the same values. Long lines are not folded, so that a preseed
 * stays as it was written.
 */
export function serialiseYaml(values: object): string {
  const text = stringify(values, { lineWidth: 0, aliasDuplicateObjects: false });
  if (JSON.stringify(new YamlText(normaliseLineEnds(text)).map) === JSON.stringify(values)) return text;
  // The round trip failed, because the reader replaces curly quotes and unusual spaces that look pasted. Write them as
  // escapes, which it leaves alone.
  const quoted = { defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN', doubleQuotedAsJSON: true } as const;
  return stringify(values, { lineWidth: 0, aliasDuplicateObjects: false, ...quoted }).replaceAll(
    /[^\S \n]|[“”„‘’‚]/g,
    (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
