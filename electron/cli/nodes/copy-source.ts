import * as fs from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { joinBytePath } from '../../lib/files/byte-paths.ts';
import { hasFsErrorCode, createFsError } from '../../lib/files/drafts.ts';
import { encodeCopyFrame } from '../../engines/nodes/copy-frames.ts';
import type { InboundCopy } from '../../engines/nodes/inbound-copy.ts';

/** Receives the messages of `quorate cp` about individual files. */
export interface CopyRemarks {
  /** Reports something that the user should know, but that is not a failure. */
  reportNote(text: string): void;
  /** Reports an entry that could not be copied. The rest of the copy continues. */
  reportSkipped(text: string): void;
}

const chunkBytes = 2 ** 20;
/** The unit of `fs.Stats.blocks`. */
const statBlockBytes = 512;
/** A sparse file is read in chunks of this size. A chunk that equals these zeros is sent as a hole. */
const zeros = Buffer.alloc(65_536);
const slash = Buffer.from('/');

/** A hole is a run of zeros in a sparse file. */
const frameTypes = { folder: 'D', file: 'F', fileChunk: 'B', hole: 'Z', symbolicLink: 'L', namedPipe: 'P' } as const;
/** The numeric field of a frame that needs neither a mode nor a length. */
const unusedNumber = 0;

/**
 * The sending side of `quorate cp` into a node: reads local files, and sends them as messages called frames.
 * `resources/node-programs/send-files.pl` applies the same rules when a node is the source.
 */
export class LocalCopySource {
  constructor(
    private readonly inboundCopy: InboundCopy,
    private readonly remarks: CopyRemarks,
  ) {}

  /**
   * Sends a file or a folder recursively. A symbolic link is followed if it is the root of the copy, but not inside a
   * folder.
   * @param relativePath the path below the root of the copy, which is empty for the root itself
   * @throws LabError, and the errors of `node:fs`
   */
  async send(path: Buffer, relativePath: Buffer = Buffer.alloc(0)): Promise<void> {
    const isRoot = relativePath.length === 0;
    try {
      const stats = isRoot ? fs.statSync(path) : fs.lstatSync(path);
      if (stats.isFile()) await this.#sendFile(path, relativePath);
      else if (stats.isDirectory()) {
        const names = fs.readdirSync(path, 'buffer').sort((a, b) => a.compare(b));
        await this.#sendFrame(encodeCopyFrame(frameTypes.folder, getMode(stats), relativePath));
        for (const name of names)
          await this.send(joinBytePath(path, name), isRoot ? name : Buffer.concat([relativePath, slash, name]));
      } else if (isRoot) throw createFsError(path, 'Neither a file nor a folder');
      else if (stats.isSymbolicLink()) {
        // The link's path and its target are separated by a zero byte.
        const content = Buffer.concat([relativePath, Buffer.alloc(1), fs.readlinkSync(path, 'buffer')]);
        await this.#sendFrame(encodeCopyFrame(frameTypes.symbolicLink, unusedNumber, content));
      } else if (stats.isFIFO())
        await this.#sendFrame(encodeCopyFrame(frameTypes.namedPipe, getMode(stats), relativePath));
      else if (stats.isSocket()) this.remarks.reportNote(`${path.toString()} is a socket, and was left out.`);
      else this.remarks.reportSkipped(`${path.toString()} is a device.`);
    } catch (error) {
      if (isRoot || !hasFsErrorCode(error, 'ENOENT')) throw error;
      this.remarks.reportNote(`${path.toString()} was removed before it was read.`);
    }
  }

  /**
   * Sends one file. A file that grows, such as a log, is sent up to its initial size. A file of size 0 is read to its
   * end, since files in `/proc` report that size.
   */
  async #sendFile(path: Buffer, relativePath: Buffer): Promise<void> {
    const fd = fs.openSync(path, 'r');
    try {
      const statsBefore = fs.fstatSync(fd);
      const { size } = statsBefore;
      await this.#sendFrame(
        encodeCopyFrame(frameTypes.file, getMode(statsBefore) | guessExecuteBits(fd), relativePath),
      );
      // A file with fewer blocks than its size needs may have holes. A compressing file system also reports fewer
      // blocks, so this only decides whether to scan for holes.
      const isSparse = statsBefore.blocks * statBlockBytes < size;
      // The start of a large file is sent by a faster method. The remaining bytes follow as frames.
      const sentBytes = isSparse
        ? 0
        : await this.inboundCopy.uploadStartIfLarge(size, (start, end) => readChunks(fd, start, end, chunkBytes));
      const endOffset = size === 0 ? Infinity : size;
      const maxChunkBytes = isSparse || size === 0 ? zeros.length : chunkBytes;
      for (const bytes of readChunks(fd, sentBytes, endOffset, maxChunkBytes)) {
        const isHole = isSparse && bytes.equals(zeros.subarray(0, bytes.length));
        await this.#sendFrame(
          isHole
            ? encodeCopyFrame(frameTypes.hole, bytes.length)
            : encodeCopyFrame(frameTypes.fileChunk, unusedNumber, bytes),
        );
      }
      const statsAfter = fs.fstatSync(fd);
      if (statsAfter.size < size) throw createFsError(path, 'It became shorter while it was read', 'EIO');
      if (statsAfter.size !== size || statsAfter.mtimeMs !== statsBefore.mtimeMs)
        this.remarks.reportNote(`${path.toString()} changed while it was read.`);
    } finally {
      fs.closeSync(fd);
    }
  }

  async #sendFrame(frame: Buffer): Promise<void> {
    await this.inboundCopy.send(frame);
    // Yield to the event loop, because a write that completes at once would not let Ctrl+C be handled.
    await setImmediate();
  }
}

/**
 * Returns the permission bits to send, with the sticky bit for a folder. Windows has no search (execute) permission on
 * folders, so it is added there.
 */
function getMode(stats: fs.Stats): number {
  if (!stats.isDirectory()) return stats.mode & 0o777;
  const searchBits = process.platform === 'win32' ? 0o111 : 0;
  return (stats.mode & 0o1777) | searchBits;
}

/**
 * Returns the execute bits for a file on Windows, which has none of its own: all of them for a script or a Linux
 * program. Returns 0 on other systems.
 */
function guessExecuteBits(fd: number): number {
  if (process.platform !== 'win32') return 0;
  const [start] = readChunks(fd, 0, 4, 4);
  const text = start?.toString('latin1') ?? '';
  return text.startsWith('#!') || text === '\x7fELF' ? 0o111 : 0;
}

/** Reads a byte range of a file in chunks, and stops early if the file is shorter. All chunks reuse the same buffer. */
function* readChunks(fd: number, start: number, end: number, maxChunkBytes: number): Generator<Buffer> {
  const buffer = Buffer.allocUnsafe(Math.min(maxChunkBytes, end - start));
  for (let offset = start; offset < end;) {
    const length = fs.readSync(fd, buffer, 0, Math.min(maxChunkBytes, end - offset), offset);
    if (length === 0) return;
    yield buffer.subarray(0, length);
    offset += length;
  }
}
