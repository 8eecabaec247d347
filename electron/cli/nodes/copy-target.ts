import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { LabError } from '../../../shared/errors.ts';
import { escapeControlCharacters } from '../../../shared/text/printable.ts';
import { createInvalidCopyError } from '../../engines/nodes/outbound-copy.ts';
import { getBytePathFolder, joinBytePath, resolveBytePathFolder, resolveBytePath } from '../../lib/files/byte-paths.ts';
import { FileDrafts, hasFsErrorCode, createFsError, writeFully } from '../../lib/files/drafts.ts';
import type { ByteOutput } from '../special-files.ts';
import type { CopyRemarks } from './copy-source.ts';
import { findWindowsNameProblem } from './windows-names.ts';

/** Where a file, folder or link of the copy goes. */
interface Destination {
  /** The final path. */
  readonly path: Buffer;
  /** The temporary path of a new folder, or of an entry inside one. Otherwise null. */
  readonly draftPath: Buffer | null;
}

/**
 * Matches the names from a node that are refused because they could lead out of the target: an empty name, `.`, `..`,
 * and a name with a zero byte. On Windows, a backslash or a colon could do so too, but such names are skipped.
 */
const unsafeNamePattern = /^\.{0,2}$|\0/;

const findNameProblem = (name: Buffer) => (process.platform === 'win32' ? findWindowsNameProblem(name) : null);

/**
 * The receiving side of `quorate cp` out of a node: writes the copy to this computer, as `cp -r` does. The node sends
 * frames, each with a type letter, a number and content. Files are written to temporary paths, called drafts, and moved
 * into place at the end.
 *
 * The node is not trusted. It does not choose the name of the copy, and may only send entries inside folders that it
 * has sent before. So nothing is ever written through a symbolic link from the node.
 * `resources/node-programs/receive-files.pl` applies the same rules when a node is the target.
 */
export class LocalCopyTarget {
  readonly #drafts = new FileDrafts();
  /** The folders received so far, by their relative path in the copy. Null for one that was skipped. */
  readonly #folders = new Map<string, Destination | null>();
  /** The names of the entries so far, by their relative path in lower case. */
  readonly #namesByLowerCasePath = new Map<string, Buffer>();
  /** Whether the bytes that arrive belong to a file that was skipped. */
  #isSkippingFile = false;
  /**
   * The new folders whose final mode denies their owner some access, innermost first. That mode is only applied at the
   * end.
   */
  readonly #restrictedFolders: { readonly path: Buffer; readonly mode: number }[] = [];
  /** The regular file that is being written. */
  #openFile: { readonly fd: number; writeOffset: number } | null = null;
  /** The existing pipe or device that is being written instead of a regular file. */
  #pipeOrDevice: ByteOutput | null = null;
  #hasRoot = false;
  /** The local path of the latest entry, for error messages. */
  currentPath: Buffer;

  /** @param nameInTarget the name of the copy if the target is a folder, or `.` to copy into that folder itself */
  constructor(
    private readonly target: string,
    private readonly nameInTarget: string,
    private readonly remarks: CopyRemarks,
    private readonly openPipeOrDevice: (path: Buffer) => Promise<ByteOutput>,
  ) {
    this.currentPath = Buffer.from(target);
  }

  /**
   * Processes one frame. The types are:
   * - `D` a folder, `F` a file, `L` a symbolic link, `P` a named pipe;
   * - `B` the next bytes of a file, `Z` a hole in it (a run of zeros);
   * - `N` a note for the user, `S` a skipped entry;
   * - `E` the end of the copy, which moves everything into place.
   * @param modeOrLength the mode of a folder, file or pipe, or the length of a hole
   * @throws LabError, and the errors of `node:fs`
   */
  async receiveFrame(type: string, modeOrLength: number, content: Buffer): Promise<void> {
    if (this.#isSkippingFile && (type === 'B' || type === 'Z')) return;
    if (type === 'B') return this.#addBytes(content);
    if (type === 'Z') return this.#addHole(modeOrLength);
    if (type === 'N') return this.remarks.reportNote(content.toString());
    if (type === 'S') return this.remarks.reportSkipped(content.toString());
    // Any other frame means that the previous file is complete.
    await this.#endFile(/* succeeded */ true);
    if (type === 'E') return this.#moveIntoPlace();
    // The content is the entry's relative path. For a link, a zero byte and the link's target follow.
    const pathEnd = type === 'L' ? content.indexOf(0) : content.length;
    // Latin-1 preserves every byte, even of a name that is not UTF-8.
    const relativePath = content.toString('latin1', 0, pathEnd);
    const destination = this.#resolveDestination(type, relativePath);
    if (destination === null) {
      if (type === 'D') this.#folders.set(relativePath, null);
      this.#isSkippingFile = type === 'F';
      return;
    }
    this.currentPath = destination.path;
    const isInNewFolder = destination.draftPath !== null;
    const existingStats = isInNewFolder ? undefined : fs.lstatSync(destination.path, { throwIfNoEntry: false });
    // The masks keep the permission bits and a folder's sticky bit, and drop setuid and setgid.
    if (type === 'D')
      this.#folders.set(relativePath, this.#addFolder(destination, existingStats, modeOrLength & 0o1777));
    else if (type === 'F') await this.#addFile(destination, existingStats, modeOrLength & 0o777);
    else if (type === 'L') this.#addLink(destination, existingStats, content.subarray(pathEnd + 1));
    else if (type === 'P') this.#addPipe(destination, existingStats, modeOrLength & 0o777);
    else throw createInvalidCopyError(`a frame of the type ${type}`);
  }

  /** Removes the temporary files that were not moved into place. Must always be called. */
  async close(): Promise<void> {
    await this.#endFile(/* succeeded */ false).finally(() => this.#drafts.close());
  }

  /**
   * Returns where an entry goes. The first entry is the root. Any other must have a safe name, in a folder received
   * earlier. Returns null for an entry that is skipped because of its name, or that of a folder above it.
   */
  #resolveDestination(type: string, relativePath: string): Destination | null {
    if (!this.#hasRoot && relativePath === '' && (type === 'D' || type === 'F')) {
      this.#hasRoot = true;
      return { path: this.#resolveRoot(type), draftPath: null };
    }
    // Splits `a/b/c` into `a/b` and `c`.
    const [, parent = '', name = ''] = /^(?:(.+)\/)?([^/]+)$/s.exec(relativePath) ?? [];
    const folder = this.#folders.get(parent);
    if (folder === undefined || unsafeNamePattern.test(name))
      throw createInvalidCopyError(`the path ${JSON.stringify(relativePath)}`);
    if (folder === null) return null;
    const nameBytes = Buffer.from(name, 'latin1');
    const problem = findNameProblem(nameBytes) ?? this.#findCaseConflict(relativePath, nameBytes);
    if (problem !== null) {
      const shownPath = Buffer.from(relativePath, 'latin1').toString();
      this.remarks.reportSkipped(`${shownPath} was left out. This computer cannot store its name, because ${problem}.`);
      return null;
    }
    return {
      path: joinBytePath(folder.path, nameBytes),
      draftPath: folder.draftPath === null ? null : joinBytePath(folder.draftPath, nameBytes),
    };
  }

  /** Records an entry's name, and describes the conflict if this file system takes it for that of an earlier entry. */
  #findCaseConflict(relativePath: string, name: Buffer): string | null {
    const key = Buffer.from(relativePath, 'latin1').toString().toLowerCase();
    const earlierName = this.#namesByLowerCasePath.get(key);
    if (earlierName === undefined) this.#namesByLowerCasePath.set(key, name);
    if (earlierName === undefined || !this.#isCaseIgnored()) return null;
    return `it differs from ${earlierName.toString()} only in case`;
  }

  #isCaseIgnored(): boolean {
    const root = this.#folders.get('');
    if (!root) return false;
    return this.#drafts.isCaseIgnoredIn(root.draftPath === null ? root.path : getBytePathFolder(root.path));
  }

  /**
   * Returns the local path of the copy's root, which is a folder (`D`) or a file (`F`). If the target is an existing
   * folder, the root goes inside it. Otherwise the root gets the target's path.
   */
  #resolveRoot(type: 'D' | 'F'): Buffer {
    const target = Buffer.from(this.target);
    if (fs.statSync(target, { throwIfNoEntry: false })?.isDirectory() === true) {
      const problem = this.nameInTarget === '.' ? null : findNameProblem(Buffer.from(this.nameInTarget));
      if (problem === null) return joinBytePath(resolveBytePath(target), this.nameInTarget);
      const message = `This computer cannot store the name ${this.nameInTarget}, because ${problem}.`;
      throw new LabError('input/invalid', escapeControlCharacters(message), {
        fix: 'End the target with another name for the copy.',
      });
    }
    if (type === 'F' && /[/\\]$/.test(this.target))
      throw new LabError('input/invalid', `There is no folder ${this.target}.`);
    return resolveBytePathFolder(target);
  }

  /** Creates a new folder at a temporary path, or reuses an existing folder. */
  #addFolder({ path, draftPath }: Destination, existingStats: fs.Stats | undefined, mode: number): Destination {
    if (existingStats?.isDirectory() === true) return { path, draftPath: null };
    if (existingStats !== undefined) throw createFsError(path, 'Cannot overwrite a file or a link with a folder');
    const createdPath = draftPath ?? this.#drafts.createForNewFile(path);
    // The owner needs full access while the folder is being filled.
    fs.mkdirSync(createdPath, mode | 0o700);
    const deniedOwnerBits = 0o700 & ~mode;
    if (deniedOwnerBits !== 0)
      this.#restrictedFolders.unshift({ path, mode: fs.statSync(createdPath).mode & 0o7777 & ~deniedOwnerBits });
    return { path, draftPath: createdPath };
  }

  /** Opens the output for the bytes that follow: a draft for a regular file, or an existing pipe or device itself. */
  async #addFile({ path, draftPath }: Destination, existingStats: fs.Stats | undefined, mode: number): Promise<void> {
    if (existingStats === undefined) {
      this.#openFile = {
        fd: fs.openSync(draftPath ?? this.#drafts.createForNewFile(path), 'wx', mode),
        writeOffset: 0,
      };
      return;
    }
    const resolvedStats = fs.statSync(path, { throwIfNoEntry: false });
    if (resolvedStats === undefined) throw createFsError(path, 'Not writing through a dangling link');
    if (resolvedStats.isDirectory()) throw createFsError(path, 'Cannot overwrite a folder with a file');
    if (resolvedStats.isFile())
      this.#openFile = { fd: fs.openSync(this.#drafts.createForExistingFile(path), 'wx', 0o600), writeOffset: 0 };
    else this.#pipeOrDevice = await this.openPipeOrDevice(path);
  }

  #addLink({ path, draftPath }: Destination, existingStats: fs.Stats | undefined, linkTarget: Buffer): void {
    if (existingStats !== undefined && !existingStats.isFile() && !existingStats.isSymbolicLink())
      throw createFsError(path, 'Only a file can be replaced by a link');
    const createdPath = draftPath ?? this.#drafts.createForNewFile(path, { isLink: true });
    try {
      fs.symlinkSync(linkTarget, createdPath);
    } catch (error) {
      // Windows needs a privilege for links, and some file systems have none.
      if (!hasFsErrorCode(error, 'EPERM', 'ENOTSUP')) throw error;
      this.#skipEntry(createdPath, `${path.toString()} is a link, which cannot be made there.`);
    }
  }

  #addPipe({ path, draftPath }: Destination, existingStats: fs.Stats | undefined, mode: number): void {
    if (existingStats?.isFIFO() === true) return;
    if (existingStats !== undefined) throw createFsError(path, 'Cannot overwrite it with a pipe');
    const createdPath = draftPath ?? this.#drafts.createForNewFile(path);
    // Node.js cannot create a named pipe itself, nor pass `mkfifo` an argument that is not UTF-8.
    const isValidUtf8 = Buffer.from(createdPath.toString()).equals(createdPath);
    if (
      !isValidUtf8 ||
      spawnSync('mkfifo', ['-m', (mode & 0o755).toString(8), '--', createdPath.toString()]).status !== 0
    )
      this.#skipEntry(createdPath, `${path.toString()} is a pipe, which cannot be made there.`);
  }

  /** Reports an entry that could not be created, and forgets its draft. */
  #skipEntry(draft: Buffer, message: string): void {
    this.#drafts.forgetLastDraft(draft);
    this.remarks.reportSkipped(message);
  }

  async #addBytes(bytes: Buffer): Promise<void> {
    if (this.#openFile !== null) {
      writeFully(this.#openFile.fd, bytes, this.#openFile.writeOffset);
      this.#openFile.writeOffset += bytes.length;
    } else if (this.#pipeOrDevice === null) throw createInvalidCopyError('bytes without a file');
    else if (!(await this.#pipeOrDevice.write(bytes)))
      throw createFsError(this.currentPath, 'Its reader is gone', 'EPIPE');
  }

  async #addHole(length: number): Promise<void> {
    if (this.#openFile !== null) {
      this.#openFile.writeOffset += length;
      return fs.ftruncateSync(this.#openFile.fd, this.#openFile.writeOffset);
    }
    // A pipe or a device cannot have holes, so it gets the zeros.
    const zeros = Buffer.alloc(65_536);
    for (let remainingBytes = length; remainingBytes > 0; remainingBytes -= zeros.length)
      await this.#addBytes(zeros.subarray(0, remainingBytes));
  }

  async #endFile(succeeded: boolean): Promise<void> {
    const [file, pipeOrDevice] = [this.#openFile, this.#pipeOrDevice];
    [this.#openFile, this.#pipeOrDevice, this.#isSkippingFile] = [null, null, false];
    if (file !== null) fs.closeSync(file.fd);
    await pipeOrDevice?.close(succeeded);
  }

  /** Moves all drafts to their final paths, and then gives the restricted folders their final modes. */
  #moveIntoPlace(): void {
    if (!this.#hasRoot) throw createInvalidCopyError('no file');
    this.currentPath = Buffer.from(this.target);
    this.#drafts.commit();
    for (const { path, mode } of this.#restrictedFolders)
      if (fs.lstatSync(path).isDirectory()) fs.chmodSync(path, mode);
  }
}
