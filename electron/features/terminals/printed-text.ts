import { stripVTControlCharacters } from 'node:util';

/** Erases the screen or the scrollback (ED), or resets the terminal (RIS), as `clear` and `reset` do. */
const erase = /\x1b\[[23]?J|\x1bc/;

/**
 * The text that a command printed on a terminal, after it last erased the screen. It has no control characters but tabs
 * and line feeds.
 */
export function printedText(output: string, typedMeanwhile: string): string {
  const text = plain(output.split(erase).at(-1) ?? '')
    .split('\n')
    .map((line) => line.replace(/\r+$/, '').split('\r').at(-1))
    .join('\n');
  return withoutEcho(text, plain(typedMeanwhile).replaceAll('\r', '\n')).trim();
}

/** Without escape sequences, and without the characters that a backspace or Ctrl-U deleted. */
function plain(text: string): string {
  const kept: string[] = [];
  for (const char of stripVTControlCharacters(text.replaceAll(/\x1b\[20[01]~|\^\[\[20[01]~/g, ''))) {
    if (char === '\b' || char === '\x7f') kept.pop();
    else if (char === '\x15') kept.length = kept.lastIndexOf('\r') + 1;
    else if (char >= ' ' || '\t\n\r'.includes(char)) kept.push(char);
  }
  return kept.join('');
}

/** While a command runs, the terminal echoes what is typed, e.g. the next command. That is not its output. */
function withoutEcho(text: string, typed: string): string {
  const lines = typed.split('\n');
  const unfinished = lines.pop() ?? '';
  const rest = lines.reduce((left, line) => (line === '' ? left : left.replace(`${line}\n`, '')), text);
  let same = 0;
  while (same < unfinished.length && rest[same] === unfinished[same]) same += 1;
  // The user may have typed on after the command ended. One or two equal characters can be chance.
  return same === unfinished.length || same > 2 ? rest.slice(same) : rest;
}
