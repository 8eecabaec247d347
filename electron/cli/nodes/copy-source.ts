import * as fs from 'node:fs';
import { inFolder } from '../../files/byte-paths.ts';
import { hasCode, refusal } from '../../files/drafts.ts';
import { copyFrame } from '../../nodes/copy-frames.ts';

/** What a copy tells besides its files. */
export interface CopyRemarks {
  /** Something that the user should know. */
  note(text: string): void;
  /** Something that could not be copied, although the rest can. */
  skip(text: string): void;
}

const partBytes = 256 * 1024;
const zeros = Buffer.alloc(partBytes);
const slash = Buffer.from('/');

/**
 * The frames (`nodes/copy-frames.ts`) of a file or a folder of this computer, without the last one. A link is followed there, but not inside a
 * folder. `resources/node-programs/send-files.pl` has the same rules for a node.
 * @throws the errors of `node:fs`
 */
export function* framesOf(path: Buffer, remarks: CopyRemarks, relative: Buffer = Buffer.alloc(0)): Generator<Buffer> {
  const isRoot = relative.length === 0;
  try {
    const found = isRoot ? fs.statSync(path) : fs.lstatSync(path);
    if (found.isFile()) yield* framesOfFile(path, remarks, relative);
    else if (found.isDirectory()) {
      const names = fs.readdirSync(path, 'buffer').sort((a, b) => a.compare(b));
      yield copyFrame('D', modeOf(found), relative);
      for (const name of names)
        yield* framesOf(inFolder(path, name), remarks, isRoot ? name : Buffer.concat([relative, slash, name]));
    } else if (isRoot) throw refusal(path, 'Neither a file nor a folder');
    else if (found.isSymbolicLink())
      yield copyFrame('L', 0, Buffer.concat([relative, Buffer.alloc(1), fs.readlinkSync(path, 'buffer')]));
    else if (found.isFIFO()) yield copyFrame('P', modeOf(found), relative);
    else if (found.isSocket()) remarks.note(`${path.toString()} is a socket, and was left out.`);
    else remarks.skip(`${path.toString()} is a device.`);
  } catch (error) {
    if (isRoot || !hasCode(error, 'ENOENT')) throw error;
    remarks.note(`${path.toString()} was removed before it was read.`);
  }
}

/** Windows has no right to search a folder. */
const modeOf = (found: fs.Stats) =>
  found.isDirectory() ? (found.mode & 0o1777) | (process.platform === 'win32' ? 0o111 : 0) : found.mode & 0o777;

/** A file that grows, like a log, is sent as long as it was. Files in `/proc` have the size 0. */
function* framesOfFile(path: Buffer, remarks: CopyRemarks, relative: Buffer): Generator<Buffer> {
  const fd = fs.openSync(path, 'r');
  try {
    const before = fs.fstatSync(fd);
    yield copyFrame('F', modeOf(before), relative);
    const isSparse = before.blocks * 512 < before.size;
    const end = before.size === 0 ? Infinity : before.size;
    const buffer = Buffer.allocUnsafe(Math.min(partBytes, before.size === 0 ? 4096 : end));
    for (let at = 0; at < end;) {
      const length = fs.readSync(fd, buffer, 0, Math.min(buffer.length, end - at), null);
      if (length === 0) break;
      const bytes = buffer.subarray(0, length);
      yield isSparse && bytes.equals(zeros.subarray(0, length)) ? copyFrame('Z', length) : copyFrame('B', 0, bytes);
      at += length;
    }
    const after = fs.fstatSync(fd);
    if (after.size < before.size) throw refusal(path, 'It became shorter while it was read', 'EIO');
    if (after.size !== before.size || after.mtimeMs !== before.mtimeMs)
      remarks.note(`${path.toString()} changed while it was read.`);
  } finally {
    fs.closeSync(fd);
  }
}
