/**
 * Matches characters that a terminal interprets instead of showing them, and those that change the direction of text.
 * Tabs and line feeds are allowed.
 */
export const controlCharacter = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/;

const allControlCharacters = new RegExp(controlCharacter, 'g');

/** Escapes control characters, e.g. as `\u001b`. JSON stays valid, and keeps its values. */
export function escapeControlCharacters(text: string): string {
  return text
    .replaceAll('\r\n', '\n')
    .replaceAll(allControlCharacters, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Makes a user's input safe to quote in a message: at most 40 characters, with control characters replaced by `?`. */
export function sanitiseInput(text: string): string {
  return sanitiseAndTruncate(text, 40);
}

/** Truncates a text to `maxLength`, and replaces its control characters by `?`. */
export function sanitiseAndTruncate(text: string, maxLength: number): string {
  const plain = text.slice(0, maxLength + 1).replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, '?');
  return text.length > maxLength ? `${plain.slice(0, maxLength)}…` : plain;
}
