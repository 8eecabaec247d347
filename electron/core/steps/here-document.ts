/** A part of a command's stdin: literal text, or the name of the shell variable that contains it. */
export type HereDocumentPiece = string | { readonly variable: string };

/**
 * Builds a POSIX here-document that passes exactly this text to a command. The `redirection` (`<<EOF`) goes at the end
 * of the command's line. The `body` follows that line, and ends with the delimiter.
 * - With variables, the shell must expand the document. So `$`, backquotes and backslashes in the literal text are
 *   escaped.
 * - Without variables, the delimiter is quoted if the text has such characters, which turns expansion off
 *   (POSIX.1-2017, XCU 2.7.4).
 */
export function buildHereDocument(pieces: readonly HereDocumentPiece[]): {
  readonly redirection: string;
  readonly body: string;
} {
  const literalText = pieces.map((piece) => (typeof piece === 'string' ? piece : '')).join('');
  const hasVariables = pieces.some((piece) => typeof piece !== 'string');
  let delimiter = 'EOF';
  while (literalText.split('\n').includes(delimiter)) delimiter += '_';
  const escapedPieces = pieces.map((piece) => {
    if (typeof piece !== 'string') return `\${${piece.variable}}`;
    return hasVariables ? piece.replaceAll(/[\\$`]/g, String.raw`\$&`) : piece;
  });
  const needsQuotedDelimiter = !hasVariables && /[\\$`]/.test(literalText);
  return {
    redirection: needsQuotedDelimiter ? `<<'${delimiter}'` : `<<${delimiter}`,
    body: `${ensureTrailingNewline(escapedPieces.join(''))}${delimiter}`,
  };
}

/** Appends a newline to non-empty text that lacks one, because a here-document always ends with a newline. */
export function ensureTrailingNewline(text: string): string {
  return text === '' || text.endsWith('\n') ? text : `${text}\n`;
}
