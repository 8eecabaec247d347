/** Longest piece in bytes. Pieces end at a line end if possible, and are passed on or dropped as a whole. */
const pieceBytes = 32 * 1024;

/** Text that sets more colours than this without a reset is not dropped. */
const colourLimit = 100;

const escape = 0x1b;
const lineFeed = 0x0a;

interface Piece {
  readonly bytes: Uint8Array;
  /** Number of line feeds. */
  readonly lines: number;
  /** Whether it has only text, line ends and colours, and nothing that changes other modes or moves the cursor. */
  readonly isPlain: boolean;
  /** Its colour sequences (SGR), in order, beginning with the last reset if there is one. */
  readonly colours: readonly Uint8Array[];
  readonly resets: boolean;
}

/** Output of a shell that has not been written to the screen yet. */
export class Backlog {
  #pieces: Piece[] = [];
  #bytes = 0;
  #lines = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /** Whether the oldest piece is one that `dropOld` can drop. */
  get beginsPlain(): boolean {
    return this.#pieces[0]?.isPlain === true;
  }

  push(bytes: Uint8Array): void {
    const whole = this.#joinLine(bytes);
    for (let from = 0; from < whole.length;) {
      const piece = whole.subarray(from, from + pieceBytes);
      const end = from + piece.length < whole.length ? piece.lastIndexOf(lineFeed) + 1 : 0;
      this.#put(analyse(end === 0 ? piece : piece.subarray(0, end)));
      from += end === 0 ? piece.length : end;
    }
  }

  /** Removes and returns the oldest piece; null if there is none. */
  take(): Uint8Array | null {
    const piece = this.#pieces.shift();
    if (piece) this.#count(piece, -1);
    return piece?.bytes ?? null;
  }

  /**
   * Drops the oldest plain text if at least `lines` line feeds follow it, but keeps its colours. It would scroll out of
   * the scrollback anyway. Short lines are the slowest for a screen, and of a flood of them this drops nearly
   * everything.
   */
  dropOld(lines: number): void {
    let colours: readonly Uint8Array[] = [];
    for (let oldest = this.#pieces[0]; oldest?.isPlain === true; oldest = this.#pieces[0]) {
      if (this.#lines - oldest.lines < lines || colours.length > colourLimit) break;
      this.take();
      colours = oldest.resets ? oldest.colours : [...colours, ...oldest.colours];
    }
    if (colours.length === 0) return;
    const kept = analyse(Buffer.concat(colours));
    this.#pieces.unshift(kept);
    this.#count(kept, 1);
  }

  #put(piece: Piece): void {
    this.#pieces.push(piece);
    this.#count(piece, 1);
  }

  #count(piece: Piece, sign: 1 | -1): void {
    this.#bytes += sign * piece.bytes.length;
    this.#lines += sign * piece.lines;
  }

  /** Moves the incomplete last line of the previous piece before these bytes, so that no colour sequence is split. */
  #joinLine(bytes: Uint8Array): Uint8Array {
    const last = this.#pieces.at(-1);
    const end = last === undefined ? 0 : last.bytes.lastIndexOf(lineFeed) + 1;
    if (last === undefined || end === 0 || end === last.bytes.length) return bytes;
    this.#pieces.pop();
    this.#count(last, -1);
    const lines = last.bytes.subarray(0, end);
    this.#put(last.isPlain && last.colours.length === 0 ? { ...last, bytes: lines } : analyse(lines));
    return Buffer.concat([last.bytes.subarray(end), bytes]);
  }
}

/**
 * Plain text can include the control characters BEL to CR, and SGR (ECMA-48). 0xC2 is treated as a control: in UTF-8 it
 * begins C1.
 */
function analyse(bytes: Uint8Array): Piece {
  let lines = 0;
  let isPlain = true;
  let resets = false;
  let colours: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += 1) {
    const byte = bytes[at] ?? 0;
    if (byte >= 0x20 && byte !== 0xc2) continue;
    if (byte === lineFeed) lines += 1;
    else if (byte === escape) {
      const end = colourEnd(bytes, at);
      if (end === -1) isPlain = false;
      else {
        const colour = bytes.subarray(at, end);
        const isReset = colour.length === 3 || (colour.length === 4 && colour[2] === 0x30);
        resets ||= isReset;
        if (isReset) colours = [colour];
        else colours.push(colour);
        at = end - 1;
      }
    } else if (byte < 0x07 || byte > 0x0d) isPlain = false;
  }
  return { bytes, lines, isPlain, colours, resets };
}

/** End of the colour sequence at index `at`, e.g. `ESC [ 1 ; 31 m`; -1 if there is no complete one. */
function colourEnd(bytes: Uint8Array, at: number): number {
  if (bytes[at + 1] !== 0x5b) return -1;
  let next = at + 2;
  // Digits, `:` and `;`.
  for (let byte = bytes[next] ?? 0; byte >= 0x30 && byte <= 0x3b; byte = bytes[next] ?? 0) next += 1;
  return bytes[next] === 0x6d ? next + 1 : -1;
}
