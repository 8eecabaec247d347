/**
 * The ASN.1 tags for the subset of DER (ITU-T X.690) that X.509 certificates need. Node can generate keys, but no
 * certificates, so this file encodes them.
 */

export const derTag = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  oid: 0x06,
  utf8: 0x0c,
  sequence: 0x30,
  set: 0x31,
  utcTime: 0x17,
  generalizedTime: 0x18,
  /** Context-specific and constructed: `[n] EXPLICIT`. */
  explicit: (n: number) => 0xa0 + n,
  /** Context-specific and primitive: `[n] IMPLICIT` of a string. */
  implicit: (n: number) => 0x80 + n,
} as const;

/** Encodes one DER element: tag, definite length, contents. */
export function der(tag: number, ...contents: readonly Uint8Array[]): Uint8Array {
  const body = contents.flatMap((part) => [...part]);
  return Uint8Array.from([tag, ...encodeLength(body.length), ...body]);
}

/** A length below 128 is one byte. Any other is 0x80 plus the number of bytes that follow, and then those bytes. */
function encodeLength(length: number): readonly number[] {
  if (length < 0x80) return [length];
  const bytes: number[] = [];
  for (let rest = length; rest > 0; rest = Math.floor(rest / 256)) bytes.unshift(rest % 256);
  return [0x80 + bytes.length, ...bytes];
}

export function derSequence(...contents: readonly Uint8Array[]): Uint8Array {
  return der(derTag.sequence, ...contents);
}

/** Encodes an object identifier. @param dotted e.g. `2.5.4.3` */
export function derOid(dotted: string): Uint8Array {
  const [first = 0, second = 0, ...rest] = dotted.split('.').map(Number);
  // The first two numbers share one byte. Every further number is written in base 128, with the top bit set in all but
  // its last byte.
  const bytes = [first * 40 + second];
  for (const arc of rest) {
    const groups = [arc % 128];
    for (let high = Math.floor(arc / 128); high > 0; high = Math.floor(high / 128)) groups.unshift((high % 128) + 128);
    bytes.push(...groups);
  }
  return der(derTag.oid, Uint8Array.from(bytes));
}

/**
 * Encodes an unsigned integer.
 * @param magnitude big-endian. Leading zeros are removed, because DER needs the shortest form, and OpenSSL rejects
 *   others
 */
export function derUnsigned(magnitude: Uint8Array): Uint8Array {
  const firstNonZeroIndex = magnitude.findIndex((byte) => byte !== 0);
  const isZero = firstNonZeroIndex === -1;
  const significant = isZero ? new Uint8Array(0) : magnitude.subarray(firstNonZeroIndex);
  // The first bit is the sign, so a leading zero byte keeps the number positive. The number 0 consists of only that
  // byte.
  const needsZeroByte = isZero || (significant[0] ?? 0) >= 0x80;
  return der(derTag.integer, new Uint8Array(needsZeroByte ? 1 : 0), significant);
}

/** Encodes a bit string. @param unusedBits how many bits of the last byte are padding */
export function derBitString(bytes: Uint8Array, unusedBits = 0): Uint8Array {
  return der(derTag.bitString, Uint8Array.from([unusedBits]), bytes);
}

/** Encodes a time as RFC 5280 section 4.1.2.5 requires: UTCTime up to 2049, GeneralizedTime after. */
export function derTime(time: Date): Uint8Array {
  // E.g. `20270103120000Z`. UTCTime leaves out the century.
  const digits = time.toISOString().replace(/[-:T]|\.\d+/g, '');
  const ascii = Uint8Array.from(digits, (digit) => digit.charCodeAt(0));
  return time.getUTCFullYear() < 2050 ? der(derTag.utcTime, ascii.subarray(2)) : der(derTag.generalizedTime, ascii);
}
