import { printable } from '../../../../shared/text/printable.ts';

const shown = { lines: 6, characters: 300 } as const;

/** The last lines of what a script has printed, safe for a terminal. */
export function lastLines(output: string): readonly string[] {
  return printable(output)
    .split('\n')
    .filter((line) => line.trim() !== '')
    .slice(-shown.lines)
    .map((line) => (line.length > shown.characters ? `${line.slice(0, shown.characters)}…` : line));
}
