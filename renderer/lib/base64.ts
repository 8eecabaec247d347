/** Encodes bytes as Base64, for backend calls, whose input is JSON. */
export function toBase64(bytes: Uint8Array): string {
  let binary = '';
  // Build a binary string with one character per byte, in chunks. One call for all bytes would have too many arguments,
  // and spread syntax is slower than `Reflect.apply`.
  for (let offset = 0; offset < bytes.length; offset += 8192)
    binary += Reflect.apply(String.fromCharCode, null, bytes.subarray(offset, offset + 8192)) as string;
  return btoa(binary);
}

/** Decodes Base64 to bytes. */
export function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  const binary = atob(text);
  return new Uint8Array(binary.length).map((_zero, offset) => binary.charCodeAt(offset));
}
