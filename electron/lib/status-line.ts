/** Overwrites the last line of a terminal, or erases it if the text is empty. Writes nothing to a file or a pipe. */
export function setStatusLine(stream: NodeJS.WriteStream, text: string): void {
  if (!stream.isTTY) return;
  // Write the escape sequence as a buffer, because Quorate's command line escapes control characters in strings.
  stream.write(Buffer.from('\r\x1b[K'));
  if (text !== '') stream.write(text.slice(0, (stream.columns || 80) - 1));
}
