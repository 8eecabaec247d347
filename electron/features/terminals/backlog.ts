/** The maximum size of a piece, the unit in which output is queued, passed on and dropped. */
const maxPieceBytes = 32 * 1024;

/**
 * `dropScrolledOut` retains the colour sequences of the text that it drops. It stops when it has more than this many.
 */
const maxColourSequences = 100;

const escape = 0x1b;
const lineFeed = 0x0a;

interface Piece {
  readonly bytes: Uint8Array;
  readonly lineCount: number;
  /**
   * Whether the piece has only text, line ends and colours, and nothing that changes other modes or moves the cursor.
   */
  readonly isPlain: boolean;
  /** The piece's colour sequences (SGR), in order. Those before its last reset are left out. */
  readonly colourSequences: readonly Uint8Array[];
  /** Whether the piece resets the colours, which makes all earlier colour sequences irrelevant. */
  readonly hasColourReset: boolean;
}

/**
 * A queue of a shell's output that has not been written to the terminal's screen yet. Output is queued in pieces. A
 * piece is plain if it has only text, line ends and colours. During a flood, old plain pieces can be dropped, since
 * they would scroll out of the scrollback anyway.
 */
export class OutputBacklog {
  #pieces: Piece[] = [];
  #totalBytes = 0;
  #totalLines = 0;

  get bytes(): number {
    return this.#totalBytes;
  }

  /** Whether the oldest piece is plain, so that it could be dropped. */
  get isOldestPiecePlain(): boolean {
    return this.#pieces[0]?.isPlain === true;
  }

  /** Queues output, split into pieces of at most `maxPieceBytes` that end at a line feed where possible. */
  push(bytes: Uint8Array): void {
    const joined = this.#prependIncompleteLine(bytes);
    for (let from = 0; from < joined.length;) {
      const chunk = joined.subarray(from, from + maxPieceBytes);
      const isLastChunk = from + chunk.length >= joined.length;
      const lastLineFeed = chunk.lastIndexOf(lineFeed);
      const piece = isLastChunk || lastLineFeed === -1 ? chunk : chunk.subarray(0, lastLineFeed + 1);
      this.#append(buildPiece(piece));
      from += piece.length;
    }
  }

  /** Removes and returns the oldest piece; null if there is none. */
  takeOldest(): Uint8Array | null {
    const piece = this.#pieces.shift();
    if (piece) this.#updateTotals(piece, -1);
    return piece?.bytes ?? null;
  }

  /**
   * Drops the oldest plain pieces as long as `linesToKeep` lines follow them, but retains their colour sequences. This
   * matters most for a flood of short lines, which are the slowest for a screen to process.
   */
  dropScrolledOut(linesToKeep: number): void {
    let colourSequences: readonly Uint8Array[] = [];
    for (let oldest = this.#pieces[0]; oldest?.isPlain === true; oldest = this.#pieces[0]) {
      const wouldScrollOut = this.#totalLines - oldest.lineCount >= linesToKeep;
      if (!wouldScrollOut || colourSequences.length > maxColourSequences) break;
      this.takeOldest();
      colourSequences = oldest.hasColourReset
        ? oldest.colourSequences
        : [...colourSequences, ...oldest.colourSequences];
    }
    if (colourSequences.length === 0) return;
    // Put the dropped pieces' colour sequences back at the front, so that the remaining text has the right colours.
    const colourPiece = buildPiece(Buffer.concat(colourSequences));
    this.#pieces.unshift(colourPiece);
    this.#updateTotals(colourPiece, 1);
  }

  #append(piece: Piece): void {
    this.#pieces.push(piece);
    this.#updateTotals(piece, 1);
  }

  #updateTotals(piece: Piece, sign: 1 | -1): void {
    this.#totalBytes += sign * piece.bytes.length;
    this.#totalLines += sign * piece.lineCount;
  }

  /**
   * Removes the incomplete last line from the newest piece, and returns that line followed by `bytes`. This ensures
   * that no colour sequence is split between the two.
   */
  #prependIncompleteLine(bytes: Uint8Array): Uint8Array {
    const newestPiece = this.#pieces.at(-1);
    const lastLineStart = newestPiece === undefined ? 0 : newestPiece.bytes.lastIndexOf(lineFeed) + 1;
    // Leave the newest piece alone if it has no line feed at all, or ends with one.
    if (newestPiece === undefined || lastLineStart === 0 || lastLineStart === newestPiece.bytes.length) return bytes;
    this.#pieces.pop();
    this.#updateTotals(newestPiece, -1);
    const completeLines = newestPiece.bytes.subarray(0, lastLineStart);
    // The line count is unchanged, so a plain piece without colours need not be analysed again.
    this.#append(
      newestPiece.isPlain && newestPiece.colourSequences.length === 0
        ? { ...newestPiece, bytes: completeLines }
        : buildPiece(completeLines),
    );
    return Buffer.concat([newestPiece.bytes.subarray(lastLineStart), bytes]);
  }
}

/** Builds a piece from output: counts its lines, collects its colour sequences, and determines whether it is plain. */
function buildPiece(bytes: Uint8Array): Piece {
  let lineCount = 0;
  let isPlain = true;
  let hasColourReset = false;
  let colourSequences: Uint8Array[] = [];
  for (let index = 0; index < bytes.length; index += 1) {
    const byte = bytes[index] ?? 0;
    // In UTF-8, 0xC2 can begin a C1 control character, so it does not count as printable.
    const isPrintable = byte >= 0x20 && byte !== 0xc2;
    if (isPrintable) continue;
    const isPlainControl = byte >= 0x07 && byte <= 0x0d; // BEL to CR
    if (byte === lineFeed) lineCount += 1;
    else if (byte === escape) {
      const end = findColourSequenceEnd(bytes, index);
      if (end === -1) isPlain = false;
      else {
        const colour = bytes.subarray(index, end);
        // A reset is `ESC [ m` or `ESC [ 0 m`.
        const isReset = colour.length === 3 || (colour.length === 4 && colour[2] === 0x30);
        hasColourReset ||= isReset;
        if (isReset) colourSequences = [colour];
        else colourSequences.push(colour);
        index = end - 1;
      }
    } else if (!isPlainControl) isPlain = false;
  }
  return { bytes, lineCount, isPlain, colourSequences, hasColourReset };
}

/** Returns the end of the colour sequence at `index`, e.g. `ESC [ 1 ; 31 m`; -1 if there is no complete one. */
function findColourSequenceEnd(bytes: Uint8Array, index: number): number {
  if (bytes[index + 1] !== 0x5b) return -1; // 0x5B is `[`.
  let position = index + 2;
  // Skip the parameters: digits, `:` and `;`.
  for (let byte = bytes[position] ?? 0; byte >= 0x30 && byte <= 0x3b; byte = bytes[position] ?? 0) position += 1;
  return bytes[position] === 0x6d ? position + 1 : -1; // 0x6D is `m`.
}
