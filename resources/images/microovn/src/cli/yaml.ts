/** The values that {@link toYaml} supports. */
export type YamlValue = string | number | readonly YamlValue[] | { readonly [key: string]: YamlValue };

/**
 * Formats a value like Go's yaml.v2: list items not indented below their key, mappings by two spaces, text of
 * several lines as a literal block, quotes only where the text would be read as something else.
 */
export function toYaml(value: YamlValue): string {
  return `${formatValue(value, 0).replace(/^\n/, '')}\n`;
}

/** Formats a value. A non-empty list or mapping starts with a newline, and a scalar does not. */
function formatValue(value: YamlValue, indent: number): string {
  const pad = ' '.repeat(indent);
  if (typeof value === 'number') return String(value);
  if (typeof value === 'string') return formatString(value, indent);
  if (isList(value)) {
    if (value.length === 0) return '[]';
    return value.map((item) => `\n${pad}- ${formatValue(item, indent + 2).trimStart()}`).join('');
  }
  const entries = Object.entries(value);
  if (entries.length === 0) return '{}';
  return entries
    .map(([key, item]) => {
      // A list is not indented below its key.
      const nested = formatValue(item, isList(item) ? indent : indent + 2);
      return `\n${pad}${key}:${nested.startsWith('\n') ? '' : ' '}${nested}`;
    })
    .join('');
}

function isList(value: YamlValue): value is readonly YamlValue[] {
  return Array.isArray(value);
}

function formatString(text: string, indent: number): string {
  // Non-empty lines that end with a newline, such as a PEM certificate.
  if (/^[^\n]+(\n[^\n]+)*\n$/.test(text)) {
    const pad = ' '.repeat(indent);
    return `|\n${text.trimEnd().replace(/^/gm, pad)}`;
  }
  return needsQuotes(text) ? JSON.stringify(text) : text;
}

function needsQuotes(text: string): boolean {
  const isOneLineWithSafeStart = /^[\w/.(][^\n]*$/.test(text);
  // A colon that would end a key, a `#` that would start a comment, or white space at either end.
  const hasYamlSyntax = /: |:$| #|^\s|\s$/.test(text);
  const looksLikeKeyword = /^(true|false|yes|no|on|off|y|n|null|~)$/i.test(text);
  // E.g. `42`, `1_000.5`, `1e3`, `.5`, `0xff` or `0o17`.
  const looksLikeNumber = /^[-+]?(\d[\d_]*\.?[\d_]*(e[-+]?\d+)?|\.\d+|0x[\da-f]+|0o?[0-7]+)$/i.test(text);
  return !isOneLineWithSafeStart || hasYamlSyntax || looksLikeKeyword || looksLikeNumber;
}
