/**
 * The maximum size of a piece, the unit in which output is queued. Pieces end at a line end if possible, and are passed
 * on or dropped as a whole.
 */
const pieceBytes = 32 * 1024;

/** Dropping stops once this many colour sequences without a reset would have to be preserved. */
const maxColourSequences = 100;

const escape = 0x1b;
const lineFeed = 0x0a;

interface Piece {
  readonly bytes: Uint8Array;
  /** Number of line feeds. */
  readonly lines: number;
  /**
   * Whether the piece has only text, line ends and colours, and nothing that changes other modes or moves the cursor.
   */
  readonly isPlain: boolean;
  /** Its colour sequences (SGR), in order, beginning with the last reset if there is one. */
  readonly colours: readonly Uint8Array[];
  /** Whether the piece resets the colours, which makes all earlier colour sequences irrelevant. */
  readonly resets: boolean;
}

/**
 * A queue of a shell's output that has not been written to the terminal's screen yet. Output is queued in pieces. A
 * piece is plain if it has only text, line ends and colours. During a flood, old plain pieces can be dropped, since
 * they would scroll out of the scrollback anyway.
 */
export class OutputBacklog {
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

  /** Queues output, split into pieces of at most `pieceBytes` that end at a line feed where possible. */
  push(bytes: Uint8Array): void {
    const joined = this.#joinLine(bytes);
    for (let from = 0; from < joined.length;) {
      const chunk = joined.subarray(from, from + pieceBytes);
      const isLastChunk = from + chunk.length >= joined.length;
      const lastLineFeed = chunk.lastIndexOf(lineFeed);
      const piece = isLastChunk || lastLineFeed === -1 ? chunk : chunk.subarray(0, lastLineFeed + 1);
      this.#append(analyse(piece));
      from += piece.length;
    }
  }

  /** Removes and returns the oldest piece; null if there is none. */
  take(): Uint8Array | null {
    const piece = this.#pieces.shift();
    if (piece) this.#updateTotals(piece, -1);
    return piece?.bytes ?? null;
  }

  /**
   * Drops the oldest plain text if at least `lines` line feeds follow it, since it would scroll out of the scrollback
   * anyway. Its colour sequences are preserved. This matters most for a flood of short lines, which are the slowest for
   * a screen to process.
   */
  dropOld(lines: number): void {
    let colours: readonly Uint8Array[] = [];
    for (let oldest = this.#pieces[0]; oldest?.isPlain === true; oldest = this.#pieces[0]) {
      const wouldScrollOut = this.#lines - oldest.lines >= lines;
      if (!wouldScrollOut || colours.length > maxColourSequences) break;
      this.take();
      colours = oldest.resets ? oldest.colours : [...colours, ...oldest.colours];
    }
    if (colours.length === 0) return;
    // Put the dropped pieces' colour sequences back at the front, so that the remaining text has the right colours.
    const colourPiece = analyse(Buffer.concat(colours));
    this.#pieces.unshift(colourPiece);
    this.#updateTotals(colourPiece, 1);
  }

  #append(piece: Piece): void {
    this.#pieces.push(piece);
    this.#updateTotals(piece, 1);
  }

  #updateTotals(piece: Piece, sign: 1 | -1): void {
    this.#bytes += sign * piece.bytes.length;
    this.#lines += sign * piece.lines;
  }

  /** Moves the incomplete last line of the previous piece before these bytes, so that no colour sequence is split. */
  #joinLine(bytes: Uint8Array): Uint8Array {
    const last = this.#pieces.at(-1);
    const lastLineStart = last === undefined ? 0 : last.bytes.lastIndexOf(lineFeed) + 1;
    // Leave the previous piece alone if it has no line feed at all, or ends with one.
    if (last === undefined || lastLineStart === 0 || lastLineStart === last.bytes.length) return bytes;
    this.#pieces.pop();
    this.#updateTotals(last, -1);
    const completeLines = last.bytes.subarray(0, lastLineStart);
    // A plain piece without colours need not be analysed again.
    this.#append(
      last.isPlain && last.colours.length === 0 ? { ...last, bytes: completeLines } : analyse(completeLines),
    );
    return Buffer.concat([last.bytes.subarray(lastLineStart), bytes]);
  }
}

/**
 * Counts the lines and colour sequences in a piece of output, and determines whether it is plain. Plain text can
 * include the control characters BEL (0x07) to CR (0x0D), and colour sequences (SGR in ECMA-48).
 */
function analyse(bytes: Uint8Array): Piece {
  let lines = 0;
  let isPlain = true;
  let resets = false;
  let colours: Uint8Array[] = [];
  for (let index = 0; index < bytes.length; index += 1) {
    const byte = bytes[index] ?? 0;
    // In UTF-8, 0xC2 begins the C1 control characters.
    const isPrintable = byte >= 0x20 && byte !== 0xc2;
    if (isPrintable) continue;
    const isPlainControl = byte >= 0x07 && byte <= 0x0d; // BEL to CR
    if (byte === lineFeed) lines += 1;
    else if (byte === escape) {
      const end = findColourSequenceEnd(bytes, index);
      if (end === -1) isPlain = false;
      else {
        const colour = bytes.subarray(index, end);
        // A reset is `ESC [ m` or `ESC [ 0 m`.
        const isReset = colour.length === 3 || (colour.length === 4 && colour[2] === 0x30);
        resets ||= isReset;
        if (isReset) colours = [colour];
        else colours.push(colour);
        index = end - 1;
      }
    } else if (!isPlainControl) isPlain = false;
  }
  return { bytes, lines, isPlain, colours, resets };
}

/** Returns the end of the colour sequence at `index`, e.g. `ESC [ 1 ; 31 m`; -1 if there is no complete one. */
function findColourSequenceEnd(bytes: Uint8Array, index: number): number {
  if (bytes[index + 1] !== 0x5b) return -1; // 0x5B is `[`.
  let position = index + 2;
  // Skip the parameters: digits, `:` and `;`.
  for (let byte = bytes[position] ?? 0; byte >= 0x30 && byte <= 0x3b; byte = bytes[position] ?? 0) position += 1;
  return bytes[position] === 0x6d ? position + 1 : -1; // 0x6D is `m`.
}
