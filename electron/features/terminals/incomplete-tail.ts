const escape = 0x1b;
const bell = 0x07;

/**
 * Returns the index of an incomplete escape sequence or UTF-8 character at the end of `bytes`; `bytes.length` if there
 * is none. A terminal's parser still holds these bytes, so a snapshot of its screen is missing them. Escape sequences:
 * ECMA-48 section 5.4 (CSI) and 5.6 (strings: OSC, DCS, APC, PM and SOS, which end with ST or BEL).
 */
export function findIncompleteTail(bytes: Uint8Array): number {
  // Check for a control string first. Its terminator ST is `ESC \`, so the last ESC may belong to a string that began
  // earlier.
  const lastEscape = bytes.lastIndexOf(escape);
  if (lastEscape === -1) return findIncompleteCharacter(bytes);
  const start = findUnterminatedString(bytes, lastEscape);
  if (start !== null) return start;
  if (!isComplete(bytes, lastEscape)) return lastEscape;
  return Math.max(findIncompleteCharacter(bytes), lastEscape);
}

/**
 * Returns the index of a control string (`ESC ]` etc.) that is not terminated, or null. The last ESC either begins it,
 * or may begin its terminator.
 */
function findUnterminatedString(bytes: Uint8Array, lastEscape: number): number | null {
  if (isStringStart(bytes[lastEscape + 1])) return bytes.includes(bell, lastEscape) ? null : lastEscape;
  if (lastEscape + 1 < bytes.length) return null;
  // The ESC is the very last byte, so it may be the first half of the terminator of an open string.
  const previousEscape = bytes.subarray(0, lastEscape).lastIndexOf(escape);
  return previousEscape !== -1 && isStringStart(bytes[previousEscape + 1]) && !bytes.includes(bell, previousEscape)
    ? previousEscape
    : null;
}

/** Whether this byte after an ESC begins a control string: `]` OSC, `P` DCS, `_` APC, `^` PM, `X` SOS. */
function isStringStart(byte: number | undefined): boolean {
  return byte === 0x5d || byte === 0x50 || byte === 0x5f || byte === 0x5e || byte === 0x58;
}

/** Whether the escape sequence at index `at` has its final byte. */
function isComplete(bytes: Uint8Array, at: number): boolean {
  const isControlSequence = bytes[at + 1] === 0x5b; // `ESC [`
  // The caller has already ruled out an unterminated string.
  if (isStringStart(bytes[at + 1])) return true;
  // A final byte is in the range `@` to `~` for a control sequence, and `0` to `~` for any other escape sequence.
  const lowestFinal = isControlSequence ? 0x40 : 0x30;
  for (let next = at + (isControlSequence ? 2 : 1); next < bytes.length; next += 1) {
    const byte = bytes[next] ?? 0;
    if (byte >= lowestFinal && byte <= 0x7e) return true;
  }
  return false;
}

/** Returns the index of an incomplete UTF-8 character at the end; the length if there is none. */
function findIncompleteCharacter(bytes: Uint8Array): number {
  for (let bytesFromEnd = 1; bytesFromEnd <= Math.min(3, bytes.length); bytesFromEnd += 1) {
    const byte = bytes[bytes.length - bytesFromEnd] ?? 0;
    if (byte < 0x80) break; // ASCII, which is always complete.
    if (byte < 0xc0) continue; // A continuation byte: look further back for the lead byte.
    // The lead byte gives the length of the character.
    let length = 2;
    if (byte >= 0xf0) length = 4;
    else if (byte >= 0xe0) length = 3;
    return length > bytesFromEnd ? bytes.length - bytesFromEnd : bytes.length;
  }
  return bytes.length;
}
