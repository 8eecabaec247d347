/** The text of a file. Its lines end with `\n`, and it has no byte order mark. */
export interface PlainText {
  readonly text: string;
  /** What to tell the user if the encoding had to be guessed; null if it is certain. */
  readonly note: string | null;
}

/**
 * Decodes a file as editors on Linux, macOS and Windows save it: UTF-8 and UTF-16, with or without byte order mark, and
 * Windows-1252, which includes Latin-1. Line ends can be those of Windows or of old Macs.
 * @throws Error with the reason if it is not text, or in another encoding
 */
export function decodeText(bytes: Uint8Array): PlainText {
  const encoding = detectUnicodeEncoding(bytes);
  const unicodeText = decodeUnicode(bytes, encoding);
  const text = normaliseLineEnds(unicodeText ?? decodeWindows1252(bytes));
  if (text.includes('\0')) throw new Error('it is not a text file');
  if (unicodeText !== null) return { text, note: null };
  const lineIndex = text.split('\n').findIndex((lineText) => nonAscii.test(lineText));
  const firstNonAsciiWord = /\S*[\u0080-\uffff]\S*/.exec(text)?.[0].slice(0, 40);
  const note = `It is not in UTF-8, so it was read as Windows-1252: "${firstNonAsciiWord}" in line ${lineIndex + 1}. If this is wrong, save the file as UTF-8.`;
  return { text, note };
}

/** Removes a byte order mark, and makes all line ends `\n`. */
export function normaliseLineEnds(text: string): string {
  return text.replace(/^\ufeff/, '').replaceAll(/\r\n?/g, '\n');
}

const nonAscii = /[\u0080-\uffff]/;

/**
 * Detects UTF-16 by its byte order mark, or else by zeros in most even or most odd bytes. ASCII has such zeros in
 * UTF-16, and the keywords of all Quorate's files are ASCII. Anything else is taken for UTF-8.
 */
function detectUnicodeEncoding(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  const firstBytes = bytes.subarray(0, 64);
  const zerosAtEvenOffsets = firstBytes.filter((byte, index) => index % 2 === 0 && byte === 0).length;
  const zerosAtOddOffsets = firstBytes.filter((byte, index) => index % 2 === 1 && byte === 0).length;
  if (zerosAtOddOffsets > firstBytes.length / 4 && zerosAtEvenOffsets === 0) return 'utf-16le';
  return zerosAtEvenOffsets > firstBytes.length / 4 && zerosAtOddOffsets === 0 ? 'utf-16be' : 'utf-8';
}

/** Decodes the bytes strictly. Returns null if they are not valid in this encoding. */
function decodeUnicode(bytes: Uint8Array, encoding: string): string | null {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return null;
  }
}

/**
 * The characters for bytes 0x80 to 0x9f of Windows-1252. Its other bytes are those of Latin-1. The table is needed
 * because some versions of Node decode these bytes as Latin-1 too.
 */
const windows1252Extras = '€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ';

/**
 * Matches text that is probably not Windows-1252:
 * - Three non-ASCII characters in a row, unless all three are the same. Western languages hardly ever have that,
 *   whereas almost every Cyrillic, Greek or Asian word does.
 * - One of the five bytes that Windows-1252 does not define.
 */
const otherEncodingPattern = /(?!(.)\1\1)[^\u0000-\u007f]{3}|[\u0080-\u009f]/;

/** Decodes bytes that are not valid Unicode as Windows-1252. @throws Error if they seem to be in another encoding */
function decodeWindows1252(bytes: Uint8Array): string {
  // Each invalid sequence becomes U+FFFD, the replacement character.
  const lossyUtf8 = new TextDecoder().decode(bytes);
  const invalidCount = lossyUtf8.split('\ufffd').length - 1;
  // Refuse a file that is mostly valid UTF-8, e.g. because two files with different encodings were joined.
  const validNonAsciiCount = lossyUtf8.replaceAll(/[\u0000-\u007f\ufffd]/g, '').length;
  if (validNonAsciiCount >= invalidCount) throw createEncodingError(lossyUtf8, /\ufffd/);
  const text = Buffer.from(bytes)
    .toString('latin1')
    .replaceAll(/[\u0080-\u009f]/g, (character) => windows1252Extras.charAt(character.charCodeAt(0) - 0x80));
  if (otherEncodingPattern.test(text)) throw createEncodingError(text, otherEncodingPattern);
  return text;
}

function createEncodingError(text: string, offendingPattern: RegExp): Error {
  const lineIndex = text.split(/\r\n?|\n/).findIndex((lineText) => offendingPattern.test(lineText));
  return new Error(`line ${lineIndex + 1} is not in UTF-8. Save the file as UTF-8`);
}
