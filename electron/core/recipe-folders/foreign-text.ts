import { printable } from '../../../shared/text/printable.ts';

/**
 * What a recipe's script has printed, as one line for a sentence of Quorate. It has no backticks, because the app makes
 * a button of a `quorate` command in them.
 */
export function foreignText(text: string, longest = 300): string {
  const line = printable(
    text
      .slice(0, 4 * longest)
      .replaceAll(/\s+/g, ' ')
      .trim(),
  ).replaceAll('`', "'");
  return line.length > longest ? `${line.slice(0, longest - 1)}…` : line;
}
