import * as fs from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { inFolder } from '../../lib/files/byte-paths.ts';
import { hasCode, refusal } from '../../lib/files/drafts.ts';
import { copyFrame } from '../../engines/nodes/copy-frames.ts';
import type { CopyIn } from '../../engines/nodes/copy-in.ts';

/** What a copy tells besides its files. */
export interface CopyRemarks {
  /** Something that the user should know. */
  note(text: string): void;
  /** Something that could not be copied, although the rest can. */
  skip(text: string): void;
}

const chunkBytes = 2 ** 20;
const zeros = Buffer.alloc(65_536);
const slash = Buffer.from('/');

/** Reads what is copied from this computer. `resources/node-programs/send-files.pl` has the same rules for a node. */
export class LocalSource {
  constructor(
    private readonly into: CopyIn,
    private readonly remarks: CopyRemarks,
  ) {}

  /**
   * Sends a file or a folder. A link is followed there, but not inside a folder.
   * @throws LabError, and the errors of `node:fs`
   */
  async send(path: Buffer, relative: Buffer = Buffer.alloc(0)): Promise<void> {
    const isRoot = relative.length === 0;
    try {
      const found = isRoot ? fs.statSync(path) : fs.lstatSync(path);
      if (found.isFile()) await this.#sendFile(path, relative);
      else if (found.isDirectory()) {
        const names = fs.readdirSync(path, 'buffer').sort((a, b) => a.compare(b));
        await this.#put(copyFrame('D', modeOf(found), relative));
        for (const name of names)
          await this.send(inFolder(path, name), isRoot ? name : Buffer.concat([relative, slash, name]));
      } else if (isRoot) throw refusal(path, 'Neither a file nor a folder');
      else if (found.isSymbolicLink())
        await this.#put(copyFrame('L', 0, Buffer.concat([relative, Buffer.alloc(1), fs.readlinkSync(path, 'buffer')])));
      else if (found.isFIFO()) await this.#put(copyFrame('P', modeOf(found), relative));
      else if (found.isSocket()) this.remarks.note(`${path.toString()} is a socket, and was left out.`);
      else this.remarks.skip(`${path.toString()} is a device.`);
    } catch (error) {
      if (isRoot || !hasCode(error, 'ENOENT')) throw error;
      this.remarks.note(`${path.toString()} was removed before it was read.`);
    }
  }

  /** A file that grows, like a log, is sent as long as it was. Files in `/proc` have the size 0. */
  async #sendFile(path: Buffer, relative: Buffer): Promise<void> {
    const fd = fs.openSync(path, 'r');
    try {
      const before = fs.fstatSync(fd);
      const { size } = before;
      await this.#put(copyFrame('F', modeOf(before), relative));
      // A file system that compresses has fewer blocks too, so this only says where to look for holes.
      const isSparse = before.blocks * 512 < size;
      const sent = isSparse ? 0 : await this.into.sendLarge(size, (start, end) => chunksOf(fd, start, end, chunkBytes));
      for (const bytes of chunksOf(fd, sent, size || Infinity, isSparse || size === 0 ? zeros.length : chunkBytes)) {
        const isHole = isSparse && bytes.equals(zeros.subarray(0, bytes.length));
        await this.#put(isHole ? copyFrame('Z', bytes.length) : copyFrame('B', 0, bytes));
      }
      const after = fs.fstatSync(fd);
      if (after.size < size) throw refusal(path, 'It became shorter while it was read', 'EIO');
      if (after.size !== size || after.mtimeMs !== before.mtimeMs)
        this.remarks.note(`${path.toString()} changed while it was read.`);
    } finally {
      fs.closeSync(fd);
    }
  }

  async #put(frame: Buffer): Promise<void> {
    await this.into.send(frame);
    // A write that is taken at once does not give Ctrl+C a turn.
    await setImmediate();
  }
}

/** Windows has no right to search a folder. */
const modeOf = (found: fs.Stats) =>
  found.isDirectory() ? (found.mode & 0o1777) | (process.platform === 'win32' ? 0o111 : 0) : found.mode & 0o777;

/** Ends early if the file does. All chunks are in the same buffer. */
function* chunksOf(fd: number, start: number, end: number, most: number): Generator<Buffer> {
  const buffer = Buffer.allocUnsafe(Math.min(most, end - start));
  for (let at = start; at < end;) {
    const length = fs.readSync(fd, buffer, 0, Math.min(most, end - at), at);
    if (length === 0) return;
    yield buffer.subarray(0, length);
    at += length;
  }
}
