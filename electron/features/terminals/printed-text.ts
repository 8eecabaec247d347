import { stripVTControlCharacters } from 'node:util';

/**
 * Matches the sequences that erase the screen or the scrollback (ED), or reset the terminal (RIS), as `clear` and
 * `reset` do.
 */
const erasePattern = /\x1b\[[23]?J|\x1bc/;

/**
 * Extracts the text that a command printed from a terminal's raw output, starting after the screen was last erased. The
 * result has no control characters but tabs and line feeds, and no echo of what was typed meanwhile.
 */
export function extractPrintedText(output: string, typedMeanwhile: string): string {
  // A carriage return overwrites its line, as in a progress bar, so keep only what follows the last one.
  const text = toPlainText(output.split(erasePattern).at(-1) ?? '')
    .split('\n')
    .map((line) => line.replace(/\r+$/, '').split('\r').at(-1))
    .join('\n');
  return withoutEcho(text, toPlainText(typedMeanwhile).replaceAll('\r', '\n')).trim();
}

/** Removes escape sequences, and the characters that a backspace or Ctrl-U deleted. */
function toPlainText(text: string): string {
  const characters: string[] = [];
  // The markers of a bracketed paste are `ESC [200~` and `ESC [201~`. A terminal can echo their ESC as `^[`.
  const withoutPasteMarkers = text.replaceAll(/\x1b\[20[01]~|\^\[\[20[01]~/g, '');
  const ctrlU = '\x15';
  for (const char of stripVTControlCharacters(withoutPasteMarkers)) {
    if (char === '\b' || char === '\x7f') characters.pop();
    // Ctrl-U deletes back to the last Enter.
    else if (char === ctrlU) characters.length = characters.lastIndexOf('\r') + 1;
    else if (char >= ' ' || '\t\n\r'.includes(char)) characters.push(char);
  }
  return characters.join('');
}

/** Removes the echo of what was typed while a command ran, e.g. the next command, since that is not its output. */
function withoutEcho(text: string, typed: string): string {
  const lines = typed.split('\n');
  const unfinishedLine = lines.pop() ?? '';
  const withoutEchoedLines = lines.reduce(
    (remaining, line) => (line === '' ? remaining : remaining.replace(`${line}\n`, '')),
    text,
  );
  // The last typed line had no Enter yet. Its echo is at the start of the text.
  let matchingLength = 0;
  while (
    matchingLength < unfinishedLine.length &&
    withoutEchoedLines[matchingLength] === unfinishedLine[matchingLength]
  )
    matchingLength += 1;
  // Accept a partial match, since the user may have continued typing after the command ended. One or two equal
  // characters can be chance.
  const startsWithEcho = matchingLength === unfinishedLine.length || matchingLength > 2;
  return startsWithEcho ? withoutEchoedLines.slice(matchingLength) : withoutEchoedLines;
}
