/** An element of DER (ITU-T X.690). */
export interface Element {
  readonly tag: number;
  readonly contents: Buffer;
  /** The element with its tag and length. */
  readonly whole: Buffer;
}

/**
 * Splits contents into elements.
 * @throws RangeError if an element is longer than the contents
 */
export function elementsOf(contents: Buffer): readonly Element[] {
  const found: Element[] = [];
  for (let at = 0; at < contents.length;) {
    const short = contents.readUInt8(at + 1);
    const lengthBytes = short < 0x80 ? 0 : short - 0x80;
    const length = lengthBytes === 0 ? short : contents.readUIntBE(at + 2, lengthBytes);
    const start = at + 2 + lengthBytes;
    if (start + length > contents.length) throw new RangeError('DER element is cut short');
    found.push({
      tag: contents.readUInt8(at),
      contents: contents.subarray(start, start + length),
      whole: contents.subarray(at, start + length),
    });
    at = start + length;
  }
  return found;
}
