/** A font of the Network view's diagram. `size` is in world units (pixels at a zoom of 100 %). */
export interface DiagramFont {
  readonly size: number;
  readonly isMono?: boolean;
  readonly isBold?: boolean;
}

/**
 * Replaces with `□` the characters that XML forbids, that have no glyph, or that would reverse the direction of the
 * following text.
 */
export const replaceUnprintable = (text: string): string =>
  text.replace(/[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029\ufffe\uffff]/gu, '□');

/**
 * The widths of characters in DejaVu Sans, in em and rounded up. The first matching pattern applies, and the last one
 * covers the rest of printable ASCII.
 */
const emWidthsByPattern: readonly (readonly [RegExp, number])[] = [
  [/[ijlI.,:;'| ·/]/, 0.33],
  [/[ftr!()[\]\\-]/, 0.41],
  [/[mwMW@%…]/, 1],
  [/[\da-z_]/, 0.635],
  [/[ -~]/, 0.8],
];
const asciiWidths = Array.from({ length: 128 }, (_, code) => lookUpEmWidth(String.fromCharCode(code)));

/** Whether a character is Latin, Greek or Cyrillic. Those of all other scripts are assumed to be wide. */
function isNarrowScript(character: string): boolean {
  return character < '\u0530';
}

function lookUpEmWidth(character: string): number {
  return (
    emWidthsByPattern.find(([pattern]) => pattern.test(character))?.[1] ?? (isNarrowScript(character) ? 0.9 : 1.25)
  );
}

function getEmWidth(character: string, { isMono = false, isBold = false }: DiagramFont): number {
  if (isMono) return isNarrowScript(character) || character === '…' ? 0.605 : 1.25;
  return (asciiWidths[character.charCodeAt(0)] ?? lookUpEmWidth(character)) * (isBold ? 1.14 : 1);
}

/**
 * Estimates the width of a text in the widest font that the page can get. The text is not measured, so that a network
 * has the same layout everywhere, and an exported picture still fits when it is opened with other fonts.
 */
export function estimateTextWidth(text: string, font: DiagramFont): number {
  let totalEm = 0;
  for (const character of replaceUnprintable(text)) totalEm += getEmWidth(character, font);
  return totalEm * font.size;
}

/**
 * Shortens a text to `maxWidth` by replacing its middle with an ellipsis. The end is kept because generated names tend
 * to differ there.
 */
export function truncateMiddle(text: string, font: DiagramFont, maxWidth: number): string {
  const roundingTolerance = 0.01;
  if (estimateTextWidth(text, font) <= maxWidth + roundingTolerance) return text;
  const characters = [...replaceUnprintable(text)];
  let [start, end] = ['', ''];
  let remainingWidth = maxWidth - estimateTextWidth('…', font);
  if (remainingWidth < 0) return '';
  // Take characters from the start and from the end in turn, until the width is used up.
  for (let turn = 0; ; turn++) {
    const takesFromStart = turn % 2 === 0;
    const character = (takesFromStart ? characters.shift() : characters.pop()) ?? '';
    remainingWidth -= estimateTextWidth(character, font);
    if (remainingWidth < 0) return `${start}…${end}`;
    if (takesFromStart) start += character;
    else end = character + end;
  }
}
