const ESCAPES = new Map([
  ['"', '\\"'],
  ['\\', '\\\\'],
  ['\x07', '\\a'],
  ['\b', '\\b'],
  ['\f', '\\f'],
  ['\n', '\\n'],
  ['\r', '\\r'],
  ['\t', '\\t'],
  ['\v', '\\v'],
]);

/**
 * Formats a string like Go's `%q`: in double quotes, with escaped control characters and unchanged printable
 * Unicode.
 */
export function goQuote(text: string): string {
  let quoted = '"';
  for (const character of text) {
    const escape = ESCAPES.get(character);
    const codePoint = character.codePointAt(0) ?? 0;
    const isAsciiControl = codePoint < 0x20 || codePoint === 0x7f;
    if (escape !== undefined) quoted += escape;
    else if (isAsciiControl) quoted += `\\x${codePoint.toString(16).padStart(2, '0')}`;
    // Unprintable Unicode: control and format characters, and every separator except the space.
    else if (/\p{C}|\p{Zl}|\p{Zp}|(?! )\p{Zs}/u.test(character))
      quoted +=
        codePoint > 0xffff
          ? `\\U${codePoint.toString(16).padStart(8, '0')}`
          : `\\u${codePoint.toString(16).padStart(4, '0')}`;
    else quoted += character;
  }
  return `${quoted}"`;
}

/** Formats a single character like Go's `%q`: `'x'`. */
export function goQuoteRune(character: string): string {
  if (character === "'") return "'\\''";
  // Between single quotes, a double quote needs no escape.
  const escaped = goQuote(character).slice(1, -1).replace('\\"', '"');
  return `'${escaped}'`;
}

/** Formats a time (milliseconds since 1970) like Go, e.g. `2036-06-22 13:37:19 +0000 UTC`; `null` is Go's zero time. */
export function formatGoTime(time: number | null): string {
  return `${formatRfc3339(time).slice(0, 19).replace('T', ' ')} +0000 UTC`;
}

/** Formats a time like Go in JSON and YAML: RFC 3339 in UTC, without trailing zeros. `null` is Go's zero time. */
export function formatRfc3339(time: number | null): string {
  if (time === null) return '0001-01-01T00:00:00Z';
  return new Date(time).toISOString().replace(/\.?0*Z$/, 'Z');
}

/** Formats the prefix of Go's log package, in local time: `2026/11/20 14:13:45 `. */
export function formatGoLogPrefix(time: Date): string {
  const padTwo = (value: number) => String(value).padStart(2, '0');
  const date = `${String(time.getFullYear())}/${padTwo(time.getMonth() + 1)}/${padTwo(time.getDate())}`;
  return `${date} ${padTwo(time.getHours())}:${padTwo(time.getMinutes())}:${padTwo(time.getSeconds())} `;
}
