const newline = 10;
/** A frame's head has fewer bytes than this. */
const headLimit = 64;
/** Bytes of a frame's content. A longer frame is refused when its head arrives. */
const contentLimit = 16 * 1024 * 1024;

/** Creates a frame: a line `TYPE ID LENGTH`, then that many bytes. */
export function frameOf(type: string, id: number, bytes: Uint8Array = new Uint8Array(0)): Buffer {
  return Buffer.concat([Buffer.from(`${type} ${id} ${bytes.length}\n`), bytes]);
}

/** Reads frames from chunks, which can end anywhere in a frame. */
export class FrameReader {
  #rest: Buffer = Buffer.alloc(0);
  /** Of a frame that is passed on in pieces. */
  #open = { id: 0, missing: 0 };

  /** @param inPieces a type whose content is passed on as it arrives, which saves copying it */
  constructor(
    private readonly onFrame: (type: string, id: number, bytes: Buffer) => void,
    private readonly inPieces = '',
  ) {}

  /** @returns null, or the text that was received instead of a frame */
  feed(chunk: Uint8Array): string | null {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    this.#rest = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    for (;;) {
      if (this.#open.missing > 0 && this.#rest.length > 0) {
        const piece = this.#rest.subarray(0, this.#open.missing);
        this.#rest = this.#rest.subarray(piece.length);
        this.#open.missing -= piece.length;
        this.onFrame(this.inPieces, this.#open.id, piece);
      }
      const end = this.#rest.indexOf(newline);
      if (end < 0) return this.#rest.length < headLimit ? null : this.#rest.toString();
      const head = this.#rest.toString('utf8', 0, end);
      const [, type, id, length] = /^([A-Z]) (\d+) (\d+)$/.exec(head) ?? [];
      if (type === undefined || Number(length) > contentLimit) return head;
      if (type === this.inPieces) {
        this.#open = { id: Number(id), missing: Number(length) };
        this.#rest = this.#rest.subarray(end + 1);
        continue;
      }
      const next = end + 1 + Number(length);
      if (this.#rest.length < next) return null;
      const content = this.#rest.subarray(end + 1, next);
      this.#rest = this.#rest.subarray(next);
      this.onFrame(type, Number(id), content);
    }
  }
}
