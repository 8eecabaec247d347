import { escapeControlCharacters } from '../../../../shared/text/printable.ts';

const outputLimits = { lines: 6, charactersPerLine: 300 } as const;

/** Returns the last few non-empty lines of a script's output, shortened and safe to print in a terminal. */
export function getLastOutputLines(output: string): readonly string[] {
  return escapeControlCharacters(output)
    .split('\n')
    .filter((line) => line.trim() !== '')
    .slice(-outputLimits.lines)
    .map((line) =>
      line.length > outputLimits.charactersPerLine ? `${line.slice(0, outputLimits.charactersPerLine)}…` : line,
    );
}
