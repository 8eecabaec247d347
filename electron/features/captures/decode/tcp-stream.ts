/** A chunk of a reassembled TCP stream. Chunks come in order, and contain each byte only once. */
export interface StreamChunk<T> {
  readonly bytes: Buffer;
  /** The position after its last byte. */
  readonly endPosition: number;
  /** True if bytes before this chunk are missing from the capture. */
  readonly followsGap: boolean;
  /** The caller's data that `push` got with the chunk's segment. */
  readonly tag: T;
}

/** How much out-of-order data may wait for an earlier segment. Beyond that, the earlier one is treated as missing. */
const outOfOrderLimits = { bytes: 2 ** 20, segments: 256 };

/**
 * Reassembles one direction of a captured TCP connection. Positions count the bytes from the first segment that was
 * seen, so they do not wrap around as sequence numbers do.
 */
export class TcpStream<T> {
  /** The position of the next byte to pass on. */
  #nextPosition = 0;
  #ackedPosition = 0;
  /** The segments that wait for an earlier one, sorted by position. */
  readonly #bufferedSegments: { readonly startPosition: number; readonly bytes: Buffer; readonly tag: T }[] = [];

  /** @param firstSeq the sequence number of position 0 */
  constructor(readonly firstSeq: number) {}

  /** Converts a sequence number to a position, which is negative before the first segment. */
  toPosition(seq: number): number {
    // `| 0` makes the distance from `#nextPosition` a signed 32-bit number, which undoes a wrap-around.
    return this.#nextPosition + ((seq - this.firstSeq - this.#nextPosition) | 0);
  }

  /** Whether the byte with this sequence number was seen, or was sent before the first segment. */
  isAlreadySeen(seq: number): boolean {
    const position = this.toPosition(seq);
    return (
      position < this.#nextPosition ||
      this.#bufferedSegments.some(
        ({ startPosition, bytes }) => startPosition <= position && position < startPosition + bytes.length,
      )
    );
  }

  /** Adds a segment, and returns the chunks that have become readable. */
  push(seq: number, payload: Buffer, tag: T): readonly StreamChunk<T>[] {
    const start = this.toPosition(seq);
    if (payload.length === 0 || start + payload.length <= this.#nextPosition) return [];
    // Copy a segment that has to wait, so that it does not retain the larger buffer in which it arrived.
    const bytes = start > this.#nextPosition ? Buffer.from(payload) : payload;
    const previousIndex = this.#bufferedSegments.findLastIndex((segment) => segment.startPosition <= start);
    this.#bufferedSegments.splice(previousIndex + 1, 0, { startPosition: start, bytes, tag });
    return this.#takeReadableChunks();
  }

  /**
   * Processes an acknowledgement from the receiver, and returns the chunks that have become readable. Acknowledged
   * bytes are never retransmitted, so the stream stops waiting for any that the capture has missed.
   */
  acknowledge(ack: number): readonly StreamChunk<T>[] {
    this.#ackedPosition = Math.max(this.#ackedPosition, this.toPosition(ack));
    return this.#takeReadableChunks();
  }

  /**
   * Takes the buffered segments that can be passed on, without bytes that were passed on before. It stops at a gap,
   * unless the receiver has acknowledged the missing bytes or the buffer is full.
   */
  #takeReadableChunks(): readonly StreamChunk<T>[] {
    const chunks: StreamChunk<T>[] = [];
    for (let first = this.#bufferedSegments[0]; first !== undefined; first = this.#bufferedSegments[0]) {
      const { startPosition, bytes, tag } = first;
      const followsGap = startPosition > this.#nextPosition;
      const shouldWaitForGap = followsGap && this.#ackedPosition < startPosition && !this.#isFull();
      if (shouldWaitForGap) break;
      this.#bufferedSegments.shift();
      const end = startPosition + bytes.length;
      // Skip a segment whose bytes have all been passed on already.
      if (end <= this.#nextPosition) continue;
      chunks.push({
        bytes: bytes.subarray(Math.max(0, this.#nextPosition - startPosition)),
        endPosition: end,
        followsGap,
        tag,
      });
      this.#nextPosition = end;
    }
    return chunks;
  }

  #isFull(): boolean {
    const bytes = this.#bufferedSegments.reduce((sum, one) => sum + one.bytes.length, 0);
    return bytes > outOfOrderLimits.bytes || this.#bufferedSegments.length > outOfOrderLimits.segments;
  }
}
