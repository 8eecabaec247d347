const magic = 0x184d2204;

/**
 * The contents of an LZ4 frame (doc/lz4_Frame_format.md and lz4_Block_format.md of LZ4 1.9), without checking its
 * checksums. Anything else is returned as it is, since raft only compresses snapshots if it was built with LZ4.
 * @throws RangeError if the frame is damaged, or does not say its size, which raft always writes
 */
export function uncompressed(data: Buffer): Buffer {
  if (data.length < 4 || data.readUInt32LE(0) !== magic) return data;
  const flags = data.readUInt8(4);
  if ((flags & 0x08) === 0) throw new RangeError('an LZ4 frame without a size');
  const output = Buffer.alloc(Number(data.readBigUInt64LE(6)));
  const checksum = (flags & 0x10) === 0 ? 0 : 4;
  let written = 0;
  for (let at = 15, head = data.readUInt32LE(at); head !== 0; head = data.readUInt32LE(at)) {
    const size = head & 0x7fffffff;
    const block = data.subarray(at + 4, at + 4 + size);
    written = head === size ? expand(block, output, written) : written + block.copy(output, written);
    at += 4 + size + checksum;
  }
  if (written !== output.length) throw new RangeError('an LZ4 frame that is shorter than it says');
  return output;
}

/** A block alternates literal bytes with repetitions of earlier output. @returns the new end of the output */
function expand(block: Buffer, output: Buffer, start: number): number {
  let at = 0;
  let written = start;
  const length = (first: number) => {
    let sum = first;
    for (let more = first === 15; more; more = block.readUInt8(at++) === 255) sum += block.readUInt8(at);
    return sum;
  };
  while (at < block.length) {
    const token = block.readUInt8(at++);
    const literals = length(token >> 4);
    written += block.copy(output, written, at, at + literals);
    at += literals;
    if (at >= block.length) break;
    const distance = block.readUInt16LE(at);
    at += 2;
    // Byte by byte, because a repetition can overlap what it writes.
    for (let left = length(token & 15) + 4; left > 0; left--, written++)
      output.writeUInt8(output.readUInt8(written - distance), written);
  }
  return written;
}
