/**
 * Characters that a terminal obeys instead of showing them, and those that change the order in which a line is shown.
 * Not tabs and line ends.
 */
export const controlCharacter = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/;

const all = new RegExp(controlCharacter, 'g');

/** Writes control characters out, e.g. `\u001b`. JSON stays valid, and keeps its values. */
export function printable(text: string): string {
  return text
    .replaceAll('\r\n', '\n')
    .replaceAll(all, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** A user's word in a message: short, and without characters that a terminal would act on. */
export function shown(text: string): string {
  return shownUpTo(text, 40);
}

/** The same for a longer text. */
export function shownUpTo(text: string, longest: number): string {
  const plain = text.slice(0, longest + 1).replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, '?');
  return text.length > longest ? `${plain.slice(0, longest)}…` : plain;
}
