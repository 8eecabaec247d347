const escapeByte = 0x1b;
const bellByte = 0x07;

/**
 * Returns the index at which an incomplete escape sequence or UTF-8 character begins at the end of `bytes`, or
 * `bytes.length` if there is none. A terminal has not drawn these bytes yet, so a copy of its screen lacks them.
 * A *control string* (ECMA-48, section 5.6) is an escape sequence that carries text. It ends with `ESC \` or BEL.
 */
export function findIncompleteSequenceStart(bytes: Uint8Array): number {
  const lastEscapeIndex = bytes.lastIndexOf(escapeByte);
  if (lastEscapeIndex === -1) return findIncompleteCharacter(bytes);
  // Check for a control string first, because the last ESC may be the start of its terminator.
  const controlStringStart = findUnterminatedControlString(bytes, lastEscapeIndex);
  if (controlStringStart !== null) return controlStringStart;
  if (!isEscapeSequenceComplete(bytes, lastEscapeIndex)) return lastEscapeIndex;
  // The last escape sequence is complete, so only a character after it can be incomplete. The result is never before
  // that sequence's ESC.
  return Math.max(findIncompleteCharacter(bytes), lastEscapeIndex);
}

/**
 * Returns the index at which an unterminated control string begins, or null if there is none. There are two cases:
 * - The last ESC begins the string, and no BEL follows: `ESC ] 0;title`.
 * - The last ESC is the very last byte, and so may be the first half of the terminator: `ESC ] 0;title ESC`.
 */
function findUnterminatedControlString(bytes: Uint8Array, lastEscapeIndex: number): number | null {
  if (beginsControlString(bytes[lastEscapeIndex + 1]))
    return bytes.includes(bellByte, lastEscapeIndex) ? null : lastEscapeIndex;
  const hasBytesAfterEscape = lastEscapeIndex + 1 < bytes.length;
  if (hasBytesAfterEscape) return null;
  const previousEscapeIndex = bytes.subarray(0, lastEscapeIndex).lastIndexOf(escapeByte);
  const isEarlierStringOpen =
    previousEscapeIndex !== -1 &&
    beginsControlString(bytes[previousEscapeIndex + 1]) &&
    !bytes.includes(bellByte, previousEscapeIndex);
  return isEarlierStringOpen ? previousEscapeIndex : null;
}

/** Whether this byte after an ESC begins a control string: `]` OSC, `P` DCS, `_` APC, `^` PM, `X` SOS. */
function beginsControlString(byte: number | undefined): boolean {
  return byte === 0x5d || byte === 0x50 || byte === 0x5f || byte === 0x5e || byte === 0x58;
}

/** Whether the escape sequence that begins at `escapeIndex` has its final byte. */
function isEscapeSequenceComplete(bytes: Uint8Array, escapeIndex: number): boolean {
  const isControlSequence = bytes[escapeIndex + 1] === 0x5b; // `ESC [`
  // The caller has already ruled out an unterminated control string.
  if (beginsControlString(bytes[escapeIndex + 1])) return true;
  // A final byte is in the range `@` to `~` for a control sequence, and `0` to `~` for any other escape sequence.
  const lowestFinalByte = isControlSequence ? 0x40 : 0x30;
  const introducerLength = isControlSequence ? 2 : 1;
  for (let index = escapeIndex + introducerLength; index < bytes.length; index += 1) {
    const byte = bytes[index] ?? 0;
    if (byte >= lowestFinalByte && byte <= 0x7e) return true;
  }
  return false;
}

/** Returns the index of an incomplete UTF-8 character at the end, or `bytes.length` if there is none. */
function findIncompleteCharacter(bytes: Uint8Array): number {
  for (let bytesFromEnd = 1; bytesFromEnd <= Math.min(3, bytes.length); bytesFromEnd += 1) {
    const byte = bytes[bytes.length - bytesFromEnd] ?? 0;
    if (byte < 0x80) break; // ASCII, which is always complete.
    if (byte < 0xc0) continue; // A continuation byte: look further back for the lead byte.
    // The lead byte gives the length of the character.
    let characterLength = 2;
    if (byte >= 0xf0) characterLength = 4;
    else if (byte >= 0xe0) characterLength = 3;
    return characterLength > bytesFromEnd ? bytes.length - bytesFromEnd : bytes.length;
  }
  return bytes.length;
}
