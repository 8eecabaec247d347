/** Bytes of a stream, in their order and only once. */
export interface Piece<T> {
  readonly bytes: Buffer;
  /** The position after its last byte. */
  readonly end: number;
  /** Bytes before it are missing. */
  readonly followsGap: boolean;
  /** What was passed with its segment. */
  readonly tag: T;
}

/** The most that waits for an earlier segment. Beyond that, the earlier one is given up. */
const mostHeld = { bytes: 2 ** 20, segments: 256 };

/**
 * Puts one direction of a TCP connection back together. Positions count the bytes from the first segment that was seen,
 * so they do not wrap around as sequence numbers do.
 */
export class TcpStream<T> {
  /** The position of the next byte to pass on. */
  #next = 0;
  #acked = 0;
  /** Sorted by position. */
  readonly #held: { readonly start: number; readonly bytes: Buffer; readonly tag: T }[] = [];

  /** @param firstSeq the sequence number of position 0 */
  constructor(readonly firstSeq: number) {}

  /** The position of a sequence number. Negative before the first segment. */
  positionOf(seq: number): number {
    return this.#next + ((seq - this.firstSeq - this.#next) | 0);
  }

  /** Whether the byte with this sequence number was seen, or was sent before the first segment. */
  has(seq: number): boolean {
    const at = this.positionOf(seq);
    return at < this.#next || this.#held.some(({ start, bytes }) => start <= at && at < start + bytes.length);
  }

  /** Takes a segment, and returns what can be read now. */
  push(seq: number, payload: Buffer, tag: T): readonly Piece<T>[] {
    const start = this.positionOf(seq);
    if (payload.length === 0 || start + payload.length <= this.#next) return [];
    // A copy, so that a segment that waits does not keep the larger buffer in which it arrived.
    const bytes = start > this.#next ? Buffer.from(payload) : payload;
    this.#held.splice(this.#held.findLastIndex((one) => one.start <= start) + 1, 0, { start, bytes, tag });
    return this.#release();
  }

  /**
   * Takes an acknowledgement of the receiver. What it has got is not sent again, so nothing waits for it any longer.
   */
  acknowledge(ack: number): readonly Piece<T>[] {
    this.#acked = Math.max(this.#acked, this.positionOf(ack));
    return this.#release();
  }

  #release(): readonly Piece<T>[] {
    const pieces: Piece<T>[] = [];
    for (let first = this.#held[0]; first !== undefined; first = this.#held[0]) {
      const { start, bytes, tag } = first;
      const followsGap = start > this.#next;
      if (followsGap && this.#acked < start && !this.#isFull()) break;
      this.#held.shift();
      const end = start + bytes.length;
      if (end <= this.#next) continue;
      pieces.push({ bytes: bytes.subarray(Math.max(0, this.#next - start)), end, followsGap, tag });
      this.#next = end;
    }
    return pieces;
  }

  #isFull(): boolean {
    const bytes = this.#held.reduce((sum, one) => sum + one.bytes.length, 0);
    return bytes > mostHeld.bytes || this.#held.length > mostHeld.segments;
  }
}
