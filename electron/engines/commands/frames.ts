const newline = 10;
/** A frame's header line is shorter than this. */
const maxHeaderBytes = 64;
/** The maximum size of a frame's payload. A larger frame is rejected when its header arrives. */
const maxPayloadBytes = 16 * 1024 * 1024;

/**
 * Encodes a frame of the protocol that the Perl programs in nodes speak: a line `TYPE ID LENGTH`, then that many bytes.
 */
export function encodeFrame(type: string, id: number, bytes: Uint8Array = new Uint8Array(0)): Buffer {
  return Buffer.concat([Buffer.from(`${type} ${id} ${bytes.length}\n`), bytes]);
}

/** Decodes the frames of `encodeFrame` from chunks, which can end anywhere in a frame. */
export class FrameReader {
  #unparsed: Buffer = Buffer.alloc(0);
  /** The frame that is being streamed in pieces, and how many of its bytes are still to come. */
  #streamedFrame = { id: 0, missing: 0 };

  /** @param inPieces a frame type whose payload is passed on as it arrives, which avoids copying it */
  constructor(
    private readonly onFrame: (type: string, id: number, bytes: Buffer) => void,
    private readonly inPieces = '',
  ) {}

  /**
   * Consumes a chunk and calls `onFrame` for what it completes.
   * @returns null, or on a protocol error the text that was received instead of a frame
   */
  feed(chunk: Uint8Array): string | null {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    this.#unparsed = this.#unparsed.length === 0 ? bytes : Buffer.concat([this.#unparsed, bytes]);
    for (;;) {
      if (this.#streamedFrame.missing > 0 && this.#unparsed.length > 0) {
        const piece = this.#unparsed.subarray(0, this.#streamedFrame.missing);
        this.#unparsed = this.#unparsed.subarray(piece.length);
        this.#streamedFrame.missing -= piece.length;
        this.onFrame(this.inPieces, this.#streamedFrame.id, piece);
      }
      const end = this.#unparsed.indexOf(newline);
      if (end < 0) return this.#unparsed.length < maxHeaderBytes ? null : this.#unparsed.toString();
      const head = this.#unparsed.toString('utf8', 0, end);
      const [, type, id, length] = /^([A-Z]) (\d+) (\d+)$/.exec(head) ?? [];
      if (type === undefined || Number(length) > maxPayloadBytes) return head;
      if (type === this.inPieces) {
        this.#streamedFrame = { id: Number(id), missing: Number(length) };
        this.#unparsed = this.#unparsed.subarray(end + 1);
        continue;
      }
      const next = end + 1 + Number(length);
      if (this.#unparsed.length < next) return null;
      const content = this.#unparsed.subarray(end + 1, next);
      this.#unparsed = this.#unparsed.subarray(next);
      this.onFrame(type, Number(id), content);
    }
  }
}
