/** Bytes as Base64, for calls whose input is JSON. */
export function toBase64(bytes: Uint8Array): string {
  let letters = '';
  // One letter for each byte. All at once would be too many arguments, and spreading them is slower.
  for (let at = 0; at < bytes.length; at += 8192)
    letters += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + 8192)) as string;
  return btoa(letters);
}

export function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  const letters = atob(text);
  return new Uint8Array(letters.length).map((_zero, at) => letters.charCodeAt(at));
}
