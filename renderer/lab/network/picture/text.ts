/** A font of the picture. `size` is in world units. */
export interface Font {
  readonly size: number;
  readonly isMono?: boolean;
  readonly isBold?: boolean;
}

/** Replaces what XML forbids, what has no glyph, and what would reverse the text after it. */
export const printable = (text: string): string =>
  text.replace(/[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029\ufffe\uffff]/gu, '□');

/** Widths in em of DejaVu Sans, rounded up. */
const widths: readonly (readonly [RegExp, number])[] = [
  [/[ijlI.,:;'| ·/]/, 0.33],
  [/[ftr!()[\]\\-]/, 0.41],
  [/[mwMW@%…]/, 1],
  [/[\da-z_]/, 0.635],
  [/[ -~]/, 0.8],
];
const asciiWidths = Array.from({ length: 128 }, (_, code) => tabled(String.fromCharCode(code)));

function tabled(character: string): number {
  return widths.find(([pattern]) => pattern.test(character))?.[1] ?? (character < '\u0530' ? 0.9 : 1.25);
}

function emOf(character: string, { isMono = false, isBold = false }: Font): number {
  if (isMono) return character < '\u0530' || character === '…' ? 0.605 : 1.25;
  return (asciiWidths[character.charCodeAt(0)] ?? tabled(character)) * (isBold ? 1.14 : 1);
}

/**
 * The width of a text in the widest font that the page can get. It is not measured, so that a network has the same
 * layout everywhere, and so that an exported picture also fits where it is opened with other fonts.
 */
export function widthOf(text: string, font: Font): number {
  let em = 0;
  for (const character of printable(text)) em += emOf(character, font);
  return em * font.size;
}

/** The text, without its middle if it is wider than `room`. Generated names tend to differ at their end. */
export function shortened(text: string, font: Font, room: number): string {
  if (widthOf(text, font) <= room + 0.01) return text;
  const rest = [...printable(text)];
  let [start, end] = ['', ''];
  let left = room - widthOf('…', font);
  if (left < 0) return '';
  for (let turn = 0; ; turn++) {
    const next = (turn % 2 === 0 ? rest.shift() : rest.pop()) ?? '';
    left -= widthOf(next, font);
    if (left < 0) return `${start}…${end}`;
    if (turn % 2 === 0) start += next;
    else end = next + end;
  }
}
