const escape = 0x1b;
const bell = 0x07;

/**
 * Returns the index of an incomplete escape sequence or UTF-8 character at the end of `bytes`; `bytes.length` if there
 * is none. A terminal's parser still holds these bytes, so a snapshot of its screen is missing them. Escape sequences:
 * ECMA-48 section 5.4 (CSI) and 5.6 (strings: OSC, DCS, APC, PM and SOS, which end with ST or BEL).
 */
export function findIncompleteTail(bytes: Uint8Array): number {
  // A control string can contain any byte, and an ESC in it begins its terminator, so the last ESC may belong to an
  // earlier string.
  const lastEscape = bytes.lastIndexOf(escape);
  if (lastEscape === -1) return findIncompleteCharacter(bytes);
  const start = findUnterminatedString(bytes, lastEscape);
  if (start !== null) return start;
  return isComplete(bytes, lastEscape) ? Math.max(findIncompleteCharacter(bytes), lastEscape) : lastEscape;
}

/**
 * Returns the index of a control string (`ESC ]` etc.) that is not terminated, or null. The last ESC either begins it,
 * or may begin its terminator.
 */
function findUnterminatedString(bytes: Uint8Array, lastEscape: number): number | null {
  if (isStringStart(bytes[lastEscape + 1])) return bytes.includes(bell, lastEscape) ? null : lastEscape;
  if (lastEscape + 1 < bytes.length) return null;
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
  const isControlSequence = bytes[at + 1] === 0x5b;
  if (isStringStart(bytes[at + 1])) return true;
  const lowestFinal = isControlSequence ? 0x40 : 0x30;
  for (let next = at + (isControlSequence ? 2 : 1); next < bytes.length; next += 1) {
    const byte = bytes[next] ?? 0;
    if (byte >= lowestFinal && byte <= 0x7e) return true;
  }
  return false;
}

/** Returns the index of an incomplete UTF-8 character at the end; the length if there is none. */
function findIncompleteCharacter(bytes: Uint8Array): number {
  for (let back = 1; back <= Math.min(3, bytes.length); back += 1) {
    const byte = bytes[bytes.length - back] ?? 0;
    if (byte < 0x80) break;
    if (byte < 0xc0) continue;
    const length = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2;
    return length > back ? bytes.length - back : bytes.length;
  }
  return bytes.length;
}
