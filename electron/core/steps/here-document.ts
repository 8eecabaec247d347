/** A part of a command's stdin: literal text, or the name of the shell variable that contains it. */
export type HereDocumentPiece = string | { readonly variable: string };

/**
 * Builds a POSIX here-document that passes exactly this text to a command. `open` (`<<EOF`) goes at the end of the
 * command's line; `body` is the lines after it, including the delimiter. Only the given variables are expanded: if
 * there are any, `$`, backquotes and backslashes in the text are escaped; if there are none, the delimiter is quoted
 * where necessary (POSIX.1-2017, XCU 2.7.4).
 */
export function buildHereDocument(pieces: readonly HereDocumentPiece[]): {
  readonly open: string;
  readonly body: string;
} {
  const literalText = pieces.map((piece) => (typeof piece === 'string' ? piece : '')).join('');
  const expands = pieces.some((piece) => typeof piece !== 'string');
  let delimiter = 'EOF';
  while (literalText.split('\n').includes(delimiter)) delimiter += '_';
  const text = pieces.map((piece) => {
    if (typeof piece !== 'string') return `\${${piece.variable}}`;
    return expands ? piece.replaceAll(/[\\$`]/g, String.raw`\$&`) : piece;
  });
  const quoted = !expands && /[\\$`]/.test(literalText);
  return {
    open: quoted ? `<<'${delimiter}'` : `<<${delimiter}`,
    body: `${ensureTrailingNewline(text.join(''))}${delimiter}`,
  };
}

/** Appends a newline to non-empty text that lacks one, because a here-document always ends with a newline. */
export function ensureTrailingNewline(text: string): string {
  return text === '' || text.endsWith('\n') ? text : `${text}\n`;
}
