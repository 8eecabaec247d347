const magic = 0x184d2204;
/**
 * A frame begins with the magic number (4 bytes), flags (1), a block descriptor (1), the content size (8) and a
 * checksum (1).
 */
const frameOffsets = { flags: 4, contentSize: 6, firstBlock: 15 };
const frameFlags = { hasContentSize: 0x08, hasBlockChecksums: 0x10 };
/** A block header has the size of the block. Its highest bit is set if the block is stored uncompressed. */
const blockHeaderBytes = 4;
const uncompressedBit = 0x80000000;
const blockSizeMask = 0x7fffffff;
/** The length of a match is stored without this minimum. */
const minMatchLength = 4;

/**
 * Decompresses an LZ4 frame (doc/lz4_Frame_format.md and lz4_Block_format.md of LZ4 1.9), without verifying its
 * checksums. Other data is returned unchanged, because dqlite's raft library only compresses snapshots if it was built
 * with LZ4.
 * @throws RangeError if the frame is damaged or has no content size, which raft always writes
 */
export function decompressLz4(data: Buffer): Buffer {
  if (data.length < 4 || data.readUInt32LE(0) !== magic) return data;
  const flags = data.readUInt8(frameOffsets.flags);
  if ((flags & frameFlags.hasContentSize) === 0) throw new RangeError('an LZ4 frame without a size');
  const output = Buffer.alloc(Number(data.readBigUInt64LE(frameOffsets.contentSize)));
  const blockChecksumBytes = (flags & frameFlags.hasBlockChecksums) === 0 ? 0 : 4;
  let written = 0;
  let offset = frameOffsets.firstBlock;
  let blockHeader = data.readUInt32LE(offset);
  // A header of zero ends the frame.
  while (blockHeader !== 0) {
    const size = blockHeader & blockSizeMask;
    const isCompressed = (blockHeader & uncompressedBit) === 0;
    const blockStart = offset + blockHeaderBytes;
    const block = data.subarray(blockStart, blockStart + size);
    if (isCompressed) written = decompressBlock(block, output, written);
    else written += block.copy(output, written);
    offset = blockStart + size + blockChecksumBytes;
    blockHeader = data.readUInt32LE(offset);
  }
  if (written !== output.length) throw new RangeError('an LZ4 frame that is shorter than it says');
  return output;
}

/**
 * Decompresses one block into `output` from the offset `start`. A block is a list of sequences. Each has a token byte
 * with two lengths, literal bytes to copy, and a match, which repeats earlier output.
 * @returns the new end of the output
 */
function decompressBlock(block: Buffer, output: Buffer, start: number): number {
  let offset = 0;
  let written = start;
  // A length starts as four bits of the token. If those are 15, the following bytes are added to it, up to and
  // including the first byte that is not 255.
  const readLength = (tokenBits: number) => {
    let length = tokenBits;
    let hasMoreBytes = tokenBits === 15;
    while (hasMoreBytes) {
      const byte = block.readUInt8(offset);
      offset++;
      length += byte;
      hasMoreBytes = byte === 255;
    }
    return length;
  };
  while (offset < block.length) {
    const token = block.readUInt8(offset);
    offset++;
    const literalCount = readLength(token >> 4);
    written += block.copy(output, written, offset, offset + literalCount);
    offset += literalCount;
    // The last sequence of a block has no match.
    if (offset >= block.length) break;
    const matchDistance = block.readUInt16LE(offset);
    offset += 2;
    const matchLength = readLength(token & 0x0f) + minMatchLength;
    // Copy byte by byte, because a match can overlap the bytes that it writes.
    for (let copied = 0; copied < matchLength; copied++) {
      output.writeUInt8(output.readUInt8(written - matchDistance), written);
      written++;
    }
  }
  return written;
}
