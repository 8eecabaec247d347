import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { LabError } from '../../../shared/errors.ts';
import { joinBytePath, resolveBytePathFolder, resolveBytePath } from '../../lib/files/byte-paths.ts';
import { FileDrafts, hasFsErrorCode, createFsError, writeFully } from '../../lib/files/drafts.ts';
import type { ByteOutput } from '../special-files.ts';
import type { CopyRemarks } from './copy-source.ts';

/**
 * The final path of an entry of the copy. If the entry is inside a new folder, `draft` is its temporary path until the
 * copy is complete. Otherwise `draft` is null.
 */
interface Destination {
  readonly path: Buffer;
  readonly draft: Buffer | null;
}

/**
 * Matches the names from a node that are refused because they could lead out of the target: an empty name, `.`, `..`,
 * and a name with a zero byte. On Windows, a backslash or a colon could do so too.
 */
const unsafeNamePattern = process.platform === 'win32' ? /^[. ]*$|[\0\\:]/ : /^\.{0,2}$|\0/;

/**
 * The receiving side of `quorate cp` out of a node: writes the frames of a copy (messages with a type letter, a number
 * and content) to this computer, as `cp -r` does. Files are written to temporary paths, called drafts, and moved into
 * place at the end. The node is not trusted, so it does not choose the name of the copy. An entry is only accepted
 * inside a folder that the node has sent before, so nothing is ever written through a symbolic link that the node has
 * sent. `resources/node-programs/receive-files.pl` applies the same rules when a node is the target.
 */
export class LocalCopyTarget {
  readonly #drafts = new FileDrafts();
  /** The folders received so far, by their relative path in the copy. */
  readonly #folders = new Map<string, Destination>();
  /**
   * The new folders whose final mode denies their owner some access, innermost first. That mode is only applied at the
   * end.
   */
  readonly #restrictedFolders: { readonly path: Buffer; readonly mode: number }[] = [];
  /** The regular file that is being written, and the offset (`at`) of the next write. */
  #file: { readonly fd: number; at: number } | null = null;
  /** The existing pipe or device that is being written instead of a regular file. */
  #sink: ByteOutput | null = null;
  #hasRoot = false;
  /** The local path of the latest entry, for error messages. */
  current: Buffer;

  /** @param name the name of the copy if the target is a folder, or `.` to copy into that folder itself */
  constructor(
    private readonly target: string,
    private readonly name: string,
    private readonly remarks: CopyRemarks,
    private readonly openSink: (path: Buffer) => Promise<ByteOutput>,
  ) {
    this.current = Buffer.from(target);
  }

  /**
   * Processes one frame: `D` a folder, `F` a file, `L` a symbolic link, `P` a named pipe, `B` (a piece of) a file's
   * bytes, `Z` a hole (a run of zeros), `N` a note, `S` a skipped entry. `E` ends the copy, and moves everything into
   * place.
   * @param modeOrLength the mode of a folder, file or pipe, or the length of a hole
   * @throws LabError, and the errors of `node:fs`
   */
  async receiveFrame(type: string, modeOrLength: number, content: Buffer): Promise<void> {
    if (type === 'B') return this.#addBytes(content);
    if (type === 'Z') return this.#addHole(modeOrLength);
    if (type === 'N') return this.remarks.note(content.toString());
    if (type === 'S') return this.remarks.skip(content.toString());
    // Any other frame means that the previous file is complete.
    await this.#endFile(true);
    if (type === 'E') return this.#moveIntoPlace();
    // The content is the entry's relative path. For a link, a zero byte and the link's target follow.
    const pathEnd = type === 'L' ? content.indexOf(0) : content.length;
    // Latin-1 preserves every byte, even of a name that is not UTF-8.
    const relative = content.toString('latin1', 0, pathEnd);
    const destination = this.#resolveDestination(type, relative);
    this.current = destination.path;
    // Nothing can exist yet inside a new folder.
    const existing = destination.draft === null ? fs.lstatSync(destination.path, { throwIfNoEntry: false }) : undefined;
    // The masks keep the permission bits and a folder's sticky bit, and drop setuid and setgid.
    if (type === 'D') this.#folders.set(relative, this.#addFolder(destination, existing, modeOrLength & 0o1777));
    else if (type === 'F') await this.#addFile(destination, existing, modeOrLength & 0o777);
    else if (type === 'L') this.#addLink(destination, existing, content.subarray(pathEnd + 1));
    else if (type === 'P') this.#addPipe(destination, existing, modeOrLength & 0o777);
    else throw createInvalidCopyError(`a frame of the type ${type}`);
  }

  /** Removes the temporary files that were not moved into place. Must always be called. */
  async close(): Promise<void> {
    await this.#endFile(false).finally(() => this.#drafts.close());
  }

  /**
   * Returns where an entry goes. The first entry is the root. Any other must have a safe name, in a folder received
   * earlier.
   */
  #resolveDestination(type: string, relative: string): Destination {
    if (!this.#hasRoot && relative === '' && (type === 'D' || type === 'F')) {
      this.#hasRoot = true;
      return { path: this.#resolveRoot(type), draft: null };
    }
    // Splits `a/b/c` into `a/b` and `c`.
    const [, parent = '', name = ''] = /^(?:(.+)\/)?([^/]+)$/s.exec(relative) ?? [];
    const folder = this.#folders.get(parent);
    if (folder === undefined || unsafeNamePattern.test(name))
      throw createInvalidCopyError(`the path ${JSON.stringify(relative)}`);
    const bytes = Buffer.from(name, 'latin1');
    return { path: joinBytePath(folder.path, bytes), draft: folder.draft && joinBytePath(folder.draft, bytes) };
  }

  /**
   * Returns the local path of the copy's root, which is a folder (`D`) or a file (`F`). If the target is an existing
   * folder, the root goes inside it. Otherwise the root gets the target's path.
   */
  #resolveRoot(type: 'D' | 'F'): Buffer {
    const target = Buffer.from(this.target);
    if (fs.statSync(target, { throwIfNoEntry: false })?.isDirectory() === true)
      return joinBytePath(resolveBytePath(target), this.name);
    if (type === 'F' && /[/\\]$/.test(this.target))
      throw new LabError('input/invalid', `There is no folder ${this.target}.`);
    return resolveBytePathFolder(target);
  }

  /** Creates a new folder at a temporary path, or reuses an existing folder. `existing` is what is at `path` now. */
  #addFolder({ path, draft }: Destination, existing: fs.Stats | undefined, mode: number): Destination {
    if (existing?.isDirectory() === true) return { path, draft: null };
    if (existing !== undefined) throw createFsError(path, 'Cannot overwrite a file or a link with a folder');
    const createdPath = draft ?? this.#drafts.createForNewFile(path);
    // The owner needs full access while the folder is being filled.
    fs.mkdirSync(createdPath, mode | 0o700);
    const deniedOwnerBits = 0o700 & ~mode;
    if (deniedOwnerBits !== 0)
      this.#restrictedFolders.unshift({ path, mode: fs.statSync(createdPath).mode & 0o7777 & ~deniedOwnerBits });
    return { path, draft: createdPath };
  }

  /** Opens the output for the bytes that follow: a draft for a regular file, or an existing pipe or device itself. */
  async #addFile({ path, draft }: Destination, existing: fs.Stats | undefined, mode: number): Promise<void> {
    if (existing === undefined) {
      this.#file = { fd: fs.openSync(draft ?? this.#drafts.createForNewFile(path), 'wx', mode), at: 0 };
      return;
    }
    const resolvedStats = fs.statSync(path, { throwIfNoEntry: false });
    if (resolvedStats === undefined) throw createFsError(path, 'Not writing through a dangling link');
    if (resolvedStats.isDirectory()) throw createFsError(path, 'Cannot overwrite a folder with a file');
    if (resolvedStats.isFile())
      this.#file = { fd: fs.openSync(this.#drafts.createForExistingFile(path), 'wx', 0o600), at: 0 };
    else this.#sink = await this.openSink(path);
  }

  #addLink({ path, draft }: Destination, existing: fs.Stats | undefined, linkTarget: Buffer): void {
    if (existing !== undefined && !existing.isFile() && !existing.isSymbolicLink())
      throw createFsError(path, 'Only a file can be replaced by a link');
    const createdPath = draft ?? this.#drafts.createForNewFile(path, { isLink: true });
    try {
      fs.symlinkSync(linkTarget, createdPath);
    } catch (error) {
      // Windows needs a privilege for links, and some file systems have none.
      if (!hasFsErrorCode(error, 'EPERM', 'ENOTSUP')) throw error;
      this.#skip(createdPath, `${path.toString()} is a link, which cannot be made there.`);
    }
  }

  #addPipe({ path, draft }: Destination, existing: fs.Stats | undefined, mode: number): void {
    if (existing?.isFIFO() === true) return;
    if (existing !== undefined) throw createFsError(path, 'Cannot overwrite it with a pipe');
    const createdPath = draft ?? this.#drafts.createForNewFile(path);
    // Node.js cannot create a named pipe itself, nor pass `mkfifo` an argument that is not UTF-8.
    const isValidUtf8 = Buffer.from(createdPath.toString()).equals(createdPath);
    if (
      !isValidUtf8 ||
      spawnSync('mkfifo', ['-m', (mode & 0o755).toString(8), '--', createdPath.toString()]).status !== 0
    )
      this.#skip(createdPath, `${path.toString()} is a pipe, which cannot be made there.`);
  }

  /** Reports an entry that could not be created, and forgets its draft. */
  #skip(draft: Buffer, why: string): void {
    this.#drafts.forget(draft);
    this.remarks.skip(why);
  }

  async #addBytes(bytes: Buffer): Promise<void> {
    if (this.#file !== null) {
      writeFully(this.#file.fd, bytes, this.#file.at);
      this.#file.at += bytes.length;
    } else if (this.#sink === null) throw createInvalidCopyError('bytes without a file');
    else if (!(await this.#sink.write(bytes))) throw createFsError(this.current, 'Its reader is gone', 'EPIPE');
  }

  async #addHole(length: number): Promise<void> {
    if (this.#file !== null) {
      this.#file.at += length;
      return fs.ftruncateSync(this.#file.fd, this.#file.at);
    }
    // A pipe or a device cannot have holes, so it gets the zeros.
    const zeros = Buffer.alloc(65_536);
    for (let remainingBytes = length; remainingBytes > 0; remainingBytes -= zeros.length)
      await this.#addBytes(zeros.subarray(0, remainingBytes));
  }

  async #endFile(succeeded: boolean): Promise<void> {
    const [file, sink] = [this.#file, this.#sink];
    [this.#file, this.#sink] = [null, null];
    if (file !== null) fs.closeSync(file.fd);
    await sink?.close(succeeded);
  }

  /** Moves all drafts to their final paths, and then gives the restricted folders their final modes. */
  #moveIntoPlace(): void {
    if (!this.#hasRoot) throw createInvalidCopyError('no file');
    this.current = Buffer.from(this.target);
    this.#drafts.commit();
    for (const { path, mode } of this.#restrictedFolders)
      if (fs.lstatSync(path).isDirectory()) fs.chmodSync(path, mode);
  }
}

/** Creates the error for something that a node has sent and that no valid copy contains. */
export const createInvalidCopyError = (what: string): LabError =>
  new LabError('source/unreadable', `The node has sent ${what}, which cannot be copied. Nothing was changed.`);
