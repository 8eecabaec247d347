/**
 * Separates stdout and stderr of an exec without tty. Each frame is `[1|2, 0, 0, 0, length as 4 bytes big-endian]` and
 * its bytes (Engine API v1.41, ContainerAttach, "Stream format"). Chunks can end anywhere in a frame. Bytes are passed
 * on immediately, so a frame can have any size. The limits are where bytes are collected: 16 MiB in `exec.ts` and in
 * `frames.ts`.
 */
export class Demux {
  private readonly header = Buffer.alloc(8);
  private headerLength = 0;
  private left = 0;

  constructor(private readonly onBytes: (stream: 'stdout' | 'stderr', bytes: Buffer) => void) {}

  feed(chunk: Buffer): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.left === 0) {
        const taken = chunk.copy(this.header, this.headerLength, at, at + 8 - this.headerLength);
        this.headerLength += taken;
        at += taken;
        if (this.headerLength < 8) return;
        this.headerLength = 0;
        this.left = this.header.readUInt32BE(4);
        continue;
      }
      const bytes = chunk.subarray(at, at + this.left);
      at += bytes.length;
      this.left -= bytes.length;
      this.onBytes(this.header[0] === 2 ? 'stderr' : 'stdout', bytes);
    }
  }
}
