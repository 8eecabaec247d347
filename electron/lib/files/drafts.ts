import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import { removePathSync, renamePathSync } from '../file-in-use.ts';
import { isPidAlive } from '../process-liveness.ts';
import { getBytePathFolder, joinBytePath, resolveBytePathFolder, resolveBytePath } from './byte-paths.ts';
import { DraftGuard } from './draft-guard.ts';
import { findPathsWithoutAttributes } from './extended-attributes.ts';

const workFolderPrefix = '.quorate-cp-';

interface Draft {
  /** The path of the temporary file. */
  readonly draft: Buffer;
  /** The path of the target. */
  readonly path: Buffer;
  readonly isSymlink: boolean;
}

/**
 * Writes the user's files atomically, so that each is either complete or untouched, even after a full disk or
 * `kill -9`. A draft is a temporary file with the new content, in a hidden work folder beside its target. The caller
 * gets the path of a draft, writes to it, and calls {@link commit}, which moves all drafts into place.
 *
 * An existing file keeps its mode, its owner, its hard links and, except on Windows, its ACL and extended attributes.
 * If a rename would lose those, the draft is copied into the file instead. If this process is killed, a watchdog
 * process (`DraftGuard`) completes that copy and removes the work folders.
 *
 * All methods throw the errors of `node:fs`. `resources/node-programs/receive-files.pl` does the same in a node.
 */
export class FileDrafts {
  readonly #drafts: Draft[] = [];
  /** The hidden folders with the drafts, by their parent folder. */
  readonly #workFolders = new Map<string, Buffer>();
  #startedWatchdog: DraftGuard | null = null;

  /**
   * Returns the draft path for a new file or symbolic link. `path` must not exist, unless a symbolic link replaces a
   * file or another symbolic link.
   */
  createForNewFile(path: Buffer, { isLink = false } = {}): Buffer {
    return this.#add(getBytePathFolder(path), path, isLink);
  }

  /** Returns the draft path for the new contents of a regular file, or of the file that a symbolic link leads to. */
  createForExistingFile(path: Buffer): Buffer {
    fs.accessSync(path, fs.constants.W_OK);
    const realPath = resolveBytePath(path);
    try {
      return this.#add(getBytePathFolder(realPath), realPath, false);
    } catch (error) {
      if (!hasFsErrorCode(error, 'EACCES', 'EPERM', 'EROFS')) throw error;
      // The file's folder is not writable. Use `/var/tmp` on Linux, because `/tmp` can be in memory.
      return this.#add(Buffer.from(process.platform === 'linux' ? '/var/tmp' : tmpdir()), realPath, false);
    }
  }

  /**
   * Registers a file that the caller has written itself as the draft of `path`. `path` must contain no symbolic links.
   */
  adopt(draft: Buffer, path: Buffer): void {
    this.#drafts.push({ draft, path, isSymlink: false });
  }

  /** Unregisters a draft that the caller could not create. Does nothing unless it is the most recent draft. */
  forgetLastDraft(draft: Buffer): void {
    if (this.#drafts.at(-1)?.draft === draft) this.#drafts.pop();
  }

  /**
   * Whether names that differ only in case are the same in this folder, as is usual on Windows and macOS. False if the
   * folder is not writable.
   */
  isCaseIgnoredIn(folder: Buffer): boolean {
    try {
      const name = basename(this.#ensureWorkFolder(folder).toString());
      return fs.existsSync(joinBytePath(folder, name.toUpperCase()));
    } catch (error) {
      if (hasFsErrorCode(error, 'EACCES', 'EPERM', 'EROFS')) return false;
      throw error;
    }
  }

  /** Moves all drafts to their targets. Symbolic links come last, so that nothing is written through one of them. */
  commit(): void {
    const symlinksLast = this.#drafts.toSorted((a, b) => Number(a.isSymlink) - Number(b.isSymlink));
    // A draft can have an ACL too, which it has inherited from the folder.
    const replacing = this.#drafts.filter(({ path, isSymlink }) => !isSymlink && fs.existsSync(path));
    const plainPaths = findPathsWithoutAttributes(replacing.flatMap(({ draft, path }) => [draft, path]));
    // Windows has no watchdog that would complete an interrupted copy.
    const mayRename = ({ draft, path }: Draft) =>
      process.platform === 'win32' || (plainPaths.has(draft) && plainPaths.has(path));
    for (const draft of symlinksLast) this.#moveIntoPlace(draft, mayRename(draft));
  }

  /** Removes the remaining drafts. Must always be called. */
  close(): void {
    try {
      for (const folder of this.#workFolders.values()) removePathSync(folder);
    } finally {
      this.#startedWatchdog?.dismiss();
    }
  }

  /** Moves one draft to its target: by a rename if possible, and otherwise by copying its content. */
  #moveIntoPlace({ draft, path, isSymlink }: Draft, mayRename: boolean): void {
    const oldStats = fs.lstatSync(path, { throwIfNoEntry: false });
    if (oldStats === undefined) return renamePathSync(draft, path);
    // A symbolic link simply replaces a file or another symbolic link.
    if (isSymlink && (oldStats.isFile() || oldStats.isSymbolicLink())) return renamePathSync(draft, path);
    // Any other draft of an existing target was made for a regular file, so something else must have appeared since.
    const areBothRegularFiles = oldStats.isFile() && fs.lstatSync(draft).isFile();
    if (!areBothRegularFiles) throw createFsError(path, 'It has appeared during the copy');
    if (!mayRename || !tryRenameOver(draft, path, oldStats)) this.#writeInPlace(draft, path);
  }

  get #watchdog(): DraftGuard {
    return (this.#startedWatchdog ??= new DraftGuard());
  }

  /** Registers a draft for `path`, and returns the draft's path in the work folder below `folder`. */
  #add(folder: Buffer, path: Buffer, isLink: boolean): Buffer {
    const draft = joinBytePath(this.#ensureWorkFolder(folder), String(this.#drafts.length));
    this.#drafts.push({ draft, path, isSymlink: isLink });
    return draft;
  }

  #ensureWorkFolder(folder: Buffer): Buffer {
    const key = folder.toString('latin1');
    const workFolder = this.#workFolders.get(key) ?? this.#makeWorkFolder(folder);
    this.#workFolders.set(key, workFolder);
    return workFolder;
  }

  #makeWorkFolder(folder: Buffer): Buffer {
    const workFolder = joinBytePath(folder, `${workFolderPrefix}${process.pid}-${randomBytes(4).toString('hex')}`);
    this.#watchdog.removeOnExit(workFolder);
    fs.mkdirSync(workFolder, 0o700);
    removeAbandonedWorkFolders(folder);
    return workFolder;
  }

  /**
   * Copies a draft's content into the existing file, and deletes the draft. On a full disk, this must fail before any
   * old content is overwritten. Node.js cannot preallocate space, so this checks the space for the holes of a sparse
   * file, and writes the part beyond the old end first.
   */
  #writeInPlace(draft: Buffer, path: Buffer): void {
    fs.chmodSync(draft, 0o600);
    withFile(draft, fs.constants.O_RDONLY, (sourceFd) =>
      withFile(path, fs.constants.O_WRONLY, (targetFd) => {
        const { size: newSize } = fs.fstatSync(sourceFd);
        const oldStats = fs.fstatSync(targetFd);
        requireSpaceToFillHoles(path, oldStats, newSize);
        this.#watchdog.withCopyOnExit(draft, path, () =>
          overwriteTailFirst(sourceFd, targetFd, oldStats.size, newSize),
        );
      }),
    );
    removePathSync(draft);
  }
}

/**
 * Like `writeFile`, but atomic, through {@link FileDrafts}. A symbolic link is written through, and a device or a pipe
 * is written to directly.
 * @param mode the mode of a new file
 * @throws the errors of `node:fs`
 */
export async function replaceFile(
  path: string,
  content: string | Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  mode = 0o666,
): Promise<void> {
  const target = Buffer.from(path);
  const oldStats = fs.statSync(target, { throwIfNoEntry: false });
  const isDanglingLink = oldStats === undefined && fs.lstatSync(target, { throwIfNoEntry: false }) !== undefined;
  const hasTrailingSlash = /[/\\]$/.test(path);
  // Only a regular file, new or existing, can have a draft. `writeFile` handles any other path, or rejects it.
  if (isDanglingLink || oldStats?.isFile() === false || hasTrailingSlash)
    return fs.promises.writeFile(path, content, { mode });
  const drafts = new FileDrafts();
  try {
    const draft =
      oldStats === undefined
        ? drafts.createForNewFile(resolveBytePathFolder(target))
        : drafts.createForExistingFile(target);
    await fs.promises.writeFile(draft, content, { mode });
    drafts.commit();
  } finally {
    drafts.close();
  }
}

/** Creates an error like those of `node:fs`, with a `code`. */
export const createFsError = (path: Buffer, why: string, code = 'EINVAL'): Error =>
  Object.assign(new Error(`${path.toString()}: ${why}`), { code });

/** Whether this is an error of `node:fs` with one of the codes. */
export const hasFsErrorCode = (error: unknown, ...codes: readonly string[]): boolean =>
  codes.includes((error as NodeJS.ErrnoException).code ?? '');

/**
 * Returns the reason in an error of `node:fs` without the code and the path: `no space left on device` for
 * `ENOSPC: no space left on device, write`.
 */
export const describeFsError = (thrown: unknown): string =>
  (thrown as Error).message.replace(/^[A-Z]+: ([^,]*),.*/s, '$1');

/** Writes all bytes at a position. It loops because a write can be short, e.g. just before the disk is full. */
export function writeFully(fd: number, bytes: Uint8Array, position: number): void {
  for (let offset = 0; offset < bytes.length;)
    offset += fs.writeSync(fd, bytes, offset, bytes.length - offset, position + offset);
}

/**
 * Renames a draft over an existing file, with that file's owner and mode. Returns false if the file has to be
 * overwritten in place instead: it has hard links, its owner cannot be set, its folder is not writable, or it is a
 * mount point.
 */
function tryRenameOver(draft: Buffer, path: Buffer, oldStats: fs.Stats): boolean {
  if (oldStats.nlink > 1) return false;
  try {
    const draftStats = fs.statSync(draft);
    if (draftStats.uid !== oldStats.uid || draftStats.gid !== oldStats.gid)
      fs.chownSync(draft, oldStats.uid, oldStats.gid);
    fs.chmodSync(draft, oldStats.mode & 0o7777);
    renamePathSync(draft, path);
    return true;
  } catch (error) {
    if (hasFsErrorCode(error, 'EPERM', 'EACCES', 'EINVAL', 'EBUSY', 'EXDEV', 'EROFS', 'ENOTSUP')) return false;
    throw error;
  }
}

/** Throws if a file is sparse, and the disk lacks the space that overwriting its holes would take. */
function requireSpaceToFillHoles(path: Buffer, oldStats: fs.Stats, newSize: number): void {
  const { bavail: freeBlocks, bsize: blockSize } = fs.statfsSync(path);
  const allocatedBytes = oldStats.blocks * 512;
  const isSparse = allocatedBytes < oldStats.size;
  if (isSparse && freeBlocks * blockSize < newSize - allocatedBytes)
    throw createFsError(path, 'No space left on device', 'ENOSPC');
}

/**
 * Overwrites a file, beginning with the part beyond its old end, which needs new space. If that fails, the file is cut
 * back to its old size, and so is unchanged.
 */
function overwriteTailFirst(sourceFd: number, targetFd: number, oldSize: number, newSize: number): void {
  try {
    copyRange(sourceFd, targetFd, oldSize, newSize);
  } catch (error) {
    fs.ftruncateSync(targetFd, oldSize);
    throw error;
  }
  copyRange(sourceFd, targetFd, 0, Math.min(oldSize, newSize));
  fs.ftruncateSync(targetFd, newSize);
}

function withFile(path: Buffer, flags: number, use: (fd: number) => void): void {
  const fd = fs.openSync(path, flags);
  try {
    use(fd);
  } finally {
    fs.closeSync(fd);
  }
}

/** Copies the bytes from offset `start` to `end` between two file descriptors, in chunks of at most 1 MiB. */
function copyRange(sourceFd: number, targetFd: number, start: number, end: number): void {
  const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(end - start, 2 ** 20)));
  for (let offset = start; offset < end;) {
    const length = fs.readSync(sourceFd, buffer, 0, Math.min(buffer.length, end - offset), offset);
    if (length === 0) throw new Error('A draft was changed by another program.');
    writeFully(targetFd, buffer.subarray(0, length), offset);
    offset += length;
  }
}

/**
 * Removes the work folders that dead processes have left in `folder`. `DraftGuard` cannot remove them on Windows, or
 * after a power failure.
 */
function removeAbandonedWorkFolders(folder: Buffer): void {
  try {
    for (const name of fs.readdirSync(folder)) {
      const ownerPid = name.startsWith(workFolderPrefix)
        ? /^(\d+)-/.exec(name.slice(workFolderPrefix.length))?.[1]
        : undefined;
      if (ownerPid !== undefined && !isPidAlive(Number(ownerPid))) removePathSync(joinBytePath(folder, name));
    }
  } catch (error) {
    // Ignore a folder that cannot be listed, and the drafts of another user.
    if (!hasFsErrorCode(error, 'EACCES', 'EPERM')) throw error;
  }
}
