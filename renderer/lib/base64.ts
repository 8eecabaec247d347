/** Bytes as Base64, for calls whose input is JSON. */
export function toBase64(bytes: Uint8Array): string {
  // One letter for each byte. All at once would be too many arguments.
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
}

export function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  const letters = atob(text);
  return new Uint8Array(letters.length).map((_zero, at) => letters.charCodeAt(at));
}
