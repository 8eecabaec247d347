/**
 * Demultiplexes stdout and stderr of an exec without a tty. Each frame is the header `[1 for stdout or 2 for stderr, 0,
 * 0, 0, length as 4 bytes big-endian]` followed by its payload (Engine API v1.41, ContainerAttach, "Stream format").
 * Chunks can end anywhere in a frame. Payload is passed on immediately, so a frame can have any size, and the code that
 * collects the bytes must limit them.
 */
export class StreamDemultiplexer {
  private readonly header = Buffer.alloc(8);
  private headerLength = 0;
  private remainingBytes = 0;

  constructor(private readonly onBytes: (stream: 'stdout' | 'stderr', bytes: Buffer) => void) {}

  feed(chunk: Buffer): void {
    let offset = 0;
    while (offset < chunk.length) {
      if (this.remainingBytes === 0) {
        const copiedBytes = chunk.copy(this.header, this.headerLength, offset, offset + 8 - this.headerLength);
        this.headerLength += copiedBytes;
        offset += copiedBytes;
        if (this.headerLength < 8) return;
        this.headerLength = 0;
        this.remainingBytes = this.header.readUInt32BE(4);
        continue;
      }
      const bytes = chunk.subarray(offset, offset + this.remainingBytes);
      offset += bytes.length;
      this.remainingBytes -= bytes.length;
      this.onBytes(this.header[0] === 2 ? 'stderr' : 'stdout', bytes);
    }
  }
}
