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
  const encoding = unicodeOf(bytes);
  const unicode = decodeUnicode(bytes, encoding);
  const text = plainLines(unicode ?? decodeWindows(bytes));
  if (text.includes('\0')) throw new Error('it is not a text file');
  if (unicode !== null) return { text, note: null };
  const line = text.split('\n').findIndex((one) => foreign.test(one));
  const sample = /\S*[\u0080-\uffff]\S*/.exec(text)?.[0].slice(0, 40);
  const note = `It is not in UTF-8, so it was read as Windows-1252: "${sample}" in line ${line + 1}. If this is wrong, save the file as UTF-8.`;
  return { text, note };
}

/** Removes a byte order mark, and makes all line ends `\n`. */
export function plainLines(text: string): string {
  return text.replace(/^\ufeff/, '').replaceAll(/\r\n?/g, '\n');
}

const foreign = /[\u0080-\uffff]/;

/**
 * UTF-16 without a byte order mark has a zero in almost every other byte, because the keywords of all our files are
 * ASCII.
 */
function unicodeOf(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  const start = bytes.subarray(0, 64);
  const zeros = [0, 1].map((odd) => start.filter((byte, index) => index % 2 === odd && byte === 0).length);
  const [even = 0, odd = 0] = zeros;
  if (odd > start.length / 4 && even === 0) return 'utf-16le';
  return even > start.length / 4 && odd === 0 ? 'utf-16be' : 'utf-8';
}

function decodeUnicode(bytes: Uint8Array, encoding: string): string | null {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return null;
  }
}

/**
 * Bytes 0x80 to 0x9f of Windows-1252. The other bytes are those of Latin-1. Some versions of Node decode these as
 * Latin-1, too.
 */
const special = '€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ';

/**
 * In languages that use Windows-1252, there are hardly ever three different characters in a row that are not ASCII. In
 * Cyrillic, Greek or Asian text almost every word has them. Five bytes have no meaning.
 */
const otherEncoding = /(?!(.)\1\1)[^\u0000-\u007f]{3}|[\u0080-\u009f]/;

function decodeWindows(bytes: Uint8Array): string {
  const loose = new TextDecoder().decode(bytes);
  const broken = loose.split('\ufffd').length - 1;
  // Most of it is UTF-8, e.g. because two files were joined.
  if (loose.replaceAll(/[\u0000-\u007f\ufffd]/g, '').length >= broken) throw notUnicode(loose, /\ufffd/);
  const text = Buffer.from(bytes)
    .toString('latin1')
    .replaceAll(/[\u0080-\u009f]/g, (letter) => special.charAt(letter.charCodeAt(0) - 0x80));
  if (otherEncoding.test(text)) throw notUnicode(text, otherEncoding);
  return text;
}

function notUnicode(text: string, reason: RegExp): Error {
  const line = text.split(/\r\n?|\n/).findIndex((one) => reason.test(one));
  return new Error(`line ${line + 1} is not in UTF-8. Save the file as UTF-8`);
}
