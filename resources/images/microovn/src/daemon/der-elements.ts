/** An element of ASN.1 DER (ITU-T X.690), the encoding of X.509 certificates. */
export interface DerElement {
  readonly tag: number;
  readonly contents: Buffer;
  /** The element with its tag and length. */
  readonly encoded: Buffer;
}

/**
 * Parses a sequence of DER elements.
 * @throws RangeError if an element is longer than the contents
 */
export function parseDerElements(contents: Buffer): readonly DerElement[] {
  const elements: DerElement[] = [];
  for (let offset = 0; offset < contents.length;) {
    // An element is a tag byte, a length and the contents. A first length byte below 0x80 is the length itself.
    // Otherwise it is 0x80 plus the number of following bytes that hold the length.
    const firstLengthByte = contents.readUInt8(offset + 1);
    const lengthBytes = firstLengthByte < 0x80 ? 0 : firstLengthByte - 0x80;
    const length = lengthBytes === 0 ? firstLengthByte : contents.readUIntBE(offset + 2, lengthBytes);
    const start = offset + 2 + lengthBytes;
    if (start + length > contents.length) throw new RangeError('DER element is cut short');
    elements.push({
      tag: contents.readUInt8(offset),
      contents: contents.subarray(start, start + length),
      encoded: contents.subarray(offset, start + length),
    });
    offset = start + length;
  }
  return elements;
}
