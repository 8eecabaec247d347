const newlineByte = 10;
/** A frame's header line is shorter than this. */
const maxHeaderBytes = 64;
/** The maximum size of a frame's payload. A larger frame is rejected when its header arrives. */
const maxPayloadBytes = 16 * 1024 * 1024;

/**
 * Encodes a frame of the protocol that Quorate's Perl programs in the nodes use: a line `TYPE ID LENGTH`, then that
 * many bytes.
 */
export function encodeFrame(type: string, id: number, bytes: Uint8Array = new Uint8Array(0)): Buffer {
  return Buffer.concat([Buffer.from(`${type} ${id} ${bytes.length}\n`), bytes]);
}

/** Decodes the frames of `encodeFrame` from chunks, which can end anywhere in a frame. */
export class FrameReader {
  #unparsed: Buffer = Buffer.alloc(0);
  /** The frame that is being streamed in pieces. Between streamed frames, no bytes remain. */
  #streamedFrame = { id: 0, remainingBytes: 0 };

  /**
   * @param streamedType a frame type whose payload is passed on in pieces as it arrives, which avoids copying it. The
   *   default matches no type
   */
  constructor(
    private readonly onFrame: (type: string, id: number, bytes: Buffer) => void,
    private readonly streamedType = '',
  ) {}

  /**
   * Consumes a chunk, and calls `onFrame` for each frame that is now complete, and for each piece of a streamed frame.
   * @returns null if the input is valid so far. On a protocol error, the text that was received instead of a header
   */
  feed(chunk: Uint8Array): string | null {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    this.#unparsed = this.#unparsed.length === 0 ? bytes : Buffer.concat([this.#unparsed, bytes]);
    for (;;) {
      if (this.#streamedFrame.remainingBytes > 0 && this.#unparsed.length > 0) {
        const piece = this.#unparsed.subarray(0, this.#streamedFrame.remainingBytes);
        this.#unparsed = this.#unparsed.subarray(piece.length);
        this.#streamedFrame.remainingBytes -= piece.length;
        this.onFrame(this.streamedType, this.#streamedFrame.id, piece);
      }
      const headerEnd = this.#unparsed.indexOf(newlineByte);
      // Wait for the rest of the header, unless the text is already too long to be one.
      if (headerEnd < 0) {
        const mayBecomeHeader = this.#unparsed.length < maxHeaderBytes;
        return mayBecomeHeader ? null : this.#unparsed.toString();
      }
      const header = this.#unparsed.toString('utf8', 0, headerEnd);
      const [, type, id, length] = /^([A-Z]) (\d+) (\d+)$/.exec(header) ?? [];
      if (type === undefined || Number(length) > maxPayloadBytes) return header;
      if (type === this.streamedType) {
        this.#streamedFrame = { id: Number(id), remainingBytes: Number(length) };
        this.#unparsed = this.#unparsed.subarray(headerEnd + 1);
        continue;
      }
      const frameEnd = headerEnd + 1 + Number(length);
      if (this.#unparsed.length < frameEnd) return null;
      const payload = this.#unparsed.subarray(headerEnd + 1, frameEnd);
      this.#unparsed = this.#unparsed.subarray(frameEnd);
      this.onFrame(type, Number(id), payload);
    }
  }
}
