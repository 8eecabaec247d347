const magic = 0x184d2204;

/**
 * Decompresses an LZ4 frame (doc/lz4_Frame_format.md and lz4_Block_format.md of LZ4 1.9), without verifying its
 * checksums. Other data is returned unchanged, because dqlite's raft library only compresses snapshots if it was built
 * with LZ4.
 * @throws RangeError if the frame is damaged or has no content size, which raft always writes
 */
export function decompressLz4(data: Buffer): Buffer {
  if (data.length < 4 || data.readUInt32LE(0) !== magic) return data;
  const flags = data.readUInt8(4);
  if ((flags & 0x08) === 0) throw new RangeError('an LZ4 frame without a size');
  const output = Buffer.alloc(Number(data.readBigUInt64LE(6)));
  const blockChecksumBytes = (flags & 0x10) === 0 ? 0 : 4;
  let written = 0;
  for (
    let offset = 15, blockHeader = data.readUInt32LE(offset);
    blockHeader !== 0;
    blockHeader = data.readUInt32LE(offset)
  ) {
    const size = blockHeader & 0x7fffffff;
    const block = data.subarray(offset + 4, offset + 4 + size);
    // The highest bit of the block header marks a block that is stored uncompressed.
    written = blockHeader === size ? decompressBlock(block, output, written) : written + block.copy(output, written);
    offset += 4 + size + blockChecksumBytes;
  }
  if (written !== output.length) throw new RangeError('an LZ4 frame that is shorter than it says');
  return output;
}

/**
 * Decompresses one block into `output` from the offset `start`. A block alternates literal bytes with matches, i.e.
 * repetitions of earlier output.
 * @returns the new end of the output
 */
function decompressBlock(block: Buffer, output: Buffer, start: number): number {
  let offset = 0;
  let written = start;
  const readLength = (first: number) => {
    let sum = first;
    for (let more = first === 15; more; more = block.readUInt8(offset++) === 255) sum += block.readUInt8(offset);
    return sum;
  };
  while (offset < block.length) {
    const token = block.readUInt8(offset++);
    const literals = readLength(token >> 4);
    written += block.copy(output, written, offset, offset + literals);
    offset += literals;
    if (offset >= block.length) break;
    const distance = block.readUInt16LE(offset);
    offset += 2;
    // Copy byte by byte, because a match can overlap the bytes that it writes.
    for (let remaining = readLength(token & 15) + 4; remaining > 0; remaining--, written++)
      output.writeUInt8(output.readUInt8(written - distance), written);
  }
  return written;
}
