import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { isAlive } from '../is-alive.ts';
import { folderOf, inFolder, inRealFolder, realPath } from './byte-paths.ts';
import { DraftGuard } from './draft-guard.ts';

const prefix = '.quorate-cp-';

interface Draft {
  readonly draft: Buffer;
  readonly path: Buffer;
  readonly isLink: boolean;
}

/**
 * Writes files of the user so that each is whole or untouched, also after a full disk or `kill -9`: first as drafts in
 * a hidden folder beside them. A file that exists keeps its mode, its owner and its other names. All methods throw the
 * errors of `node:fs`. `resources/node-programs/receive-files.pl` does the same in a node.
 */
export class Drafts {
  readonly #drafts: Draft[] = [];
  /** By the folder that they are in. */
  readonly #workFolders = new Map<string, Buffer>();
  #started: DraftGuard | null = null;

  /** Where to create what will be at `path`. That must be free, or for a link have a file or a link. */
  ofNew(path: Buffer, { isLink = false } = {}): Buffer {
    return this.#add(folderOf(path), path, isLink);
  }

  /** Where to write the new contents of a regular file, or of the one that a link leads to. */
  ofExisting(path: Buffer): Buffer {
    fs.accessSync(path, fs.constants.W_OK);
    const real = realPath(path);
    try {
      return this.#add(folderOf(real), real, false);
    } catch (error) {
      if (!hasCode(error, 'EACCES', 'EPERM', 'EROFS')) throw error;
      // `/tmp` can be kept in memory.
      return this.#add(Buffer.from(process.platform === 'linux' ? '/var/tmp' : tmpdir()), real, false);
    }
  }

  /** Takes a file that the caller has written itself as the draft of `path`, which has no links. */
  adopt(draft: Buffer, path: Buffer): void {
    this.#drafts.push({ draft, path, isLink: false });
  }

  /** For the last draft, if it could not be created. */
  forget(draft: Buffer): void {
    if (this.#drafts.at(-1)?.draft === draft) this.#drafts.pop();
  }

  /** Puts all drafts in their places. Links come last, so that nothing is written through one of them. */
  place(): void {
    for (const { draft, path, isLink } of this.#drafts.toSorted((a, b) => Number(a.isLink) - Number(b.isLink))) {
      const old = fs.lstatSync(path, { throwIfNoEntry: false });
      if (old === undefined || (isLink && (old.isFile() || old.isSymbolicLink()))) fs.renameSync(draft, path);
      else if (!old.isFile() || !fs.lstatSync(draft).isFile()) throw refusal(path, 'It has appeared during the copy');
      else if (!renameOver(draft, path, old)) this.#writeInPlace(draft, path);
    }
  }

  /** Removes the drafts that are left. Must always be called. */
  close(): void {
    try {
      for (const folder of this.#workFolders.values()) removeTree(folder);
    } finally {
      this.#started?.dismiss();
    }
  }

  get #guard(): DraftGuard {
    return (this.#started ??= new DraftGuard());
  }

  #add(folder: Buffer, path: Buffer, isLink: boolean): Buffer {
    const key = folder.toString('latin1');
    const work = this.#workFolders.get(key) ?? this.#makeWorkFolder(folder);
    this.#workFolders.set(key, work);
    const draft = inFolder(work, String(this.#drafts.length));
    this.#drafts.push({ draft, path, isLink });
    return draft;
  }

  #makeWorkFolder(folder: Buffer): Buffer {
    const work = inFolder(folder, `${prefix}${process.pid}-${randomBytes(4).toString('hex')}`);
    this.#guard.remove(work);
    fs.mkdirSync(work, 0o700);
    removeAbandoned(folder);
    return work;
  }

  #writeInPlace(draft: Buffer, path: Buffer): void {
    fs.chmodSync(draft, 0o600);
    withFile(draft, fs.constants.O_RDONLY, (from) =>
      withFile(path, fs.constants.O_WRONLY, (to) => {
        const [{ size }, old] = [fs.fstatSync(from), fs.fstatSync(to)];
        // Node cannot reserve room. The holes of a sparse file need some, and so does the new end, which is therefore
        // written first.
        const { bavail, bsize } = fs.statfsSync(path);
        if (old.blocks * 512 < old.size && bavail * bsize < size - old.blocks * 512)
          throw refusal(path, 'No space left on device', 'ENOSPC');
        this.#guard.completing(draft, path, () => {
          try {
            copyRange(from, to, old.size, size);
          } catch (error) {
            fs.ftruncateSync(to, old.size);
            throw error;
          }
          copyRange(from, to, 0, Math.min(old.size, size));
          fs.ftruncateSync(to, size);
        });
      }),
    );
    fs.unlinkSync(draft);
  }
}

/**
 * Like `writeFile`, but with {@link Drafts}. A link is written through, and a device or a pipe is written to.
 * @param mode of a new file @throws the errors of `node:fs`
 */
export async function replaceFile(
  path: string,
  content: string | Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  mode = 0o666,
): Promise<void> {
  const target = Buffer.from(path);
  const old = fs.statSync(target, { throwIfNoEntry: false });
  const isDangling = old === undefined && fs.lstatSync(target, { throwIfNoEntry: false }) !== undefined;
  if (isDangling || old?.isFile() === false || /[/\\]$/.test(path))
    return fs.promises.writeFile(path, content, { mode });
  const drafts = new Drafts();
  try {
    const draft = old === undefined ? drafts.ofNew(inRealFolder(target)) : drafts.ofExisting(target);
    await fs.promises.writeFile(draft, content, { mode });
    drafts.place();
  } finally {
    drafts.close();
  }
}

/** An error like those of `node:fs`. */
export const refusal = (path: Buffer, why: string, code = 'EINVAL'): Error =>
  Object.assign(new Error(`${path.toString()}: ${why}`), { code });

/** Whether this is an error of `node:fs` with one of the codes. */
export const hasCode = (error: unknown, ...codes: readonly string[]): boolean =>
  codes.includes((error as NodeJS.ErrnoException).code ?? '');

/** A write can be short, e.g. just before the disk is full. */
export function writeAt(fd: number, bytes: Uint8Array, position: number): void {
  for (let at = 0; at < bytes.length;) at += fs.writeSync(fd, bytes, at, bytes.length - at, position + at);
}

/**
 * False if the file has to stay the same file: for its other names, its owner, its folder, or because it is mounted.
 */
function renameOver(draft: Buffer, path: Buffer, old: fs.Stats): boolean {
  if (old.nlink > 1) return false;
  try {
    const own = fs.statSync(draft);
    if (own.uid !== old.uid || own.gid !== old.gid) fs.chownSync(draft, old.uid, old.gid);
    fs.chmodSync(draft, old.mode & 0o7777);
    fs.renameSync(draft, path);
    return true;
  } catch (error) {
    if (hasCode(error, 'EPERM', 'EACCES', 'EINVAL', 'EBUSY', 'EXDEV', 'EROFS', 'ENOTSUP')) return false;
    throw error;
  }
}

function withFile(path: Buffer, flags: number, use: (fd: number) => void): void {
  const fd = fs.openSync(path, flags);
  try {
    use(fd);
  } finally {
    fs.closeSync(fd);
  }
}

function copyRange(from: number, to: number, start: number, end: number): void {
  const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(end - start, 2 ** 20)));
  for (let at = start; at < end;) {
    const length = fs.readSync(from, buffer, 0, Math.min(buffer.length, end - at), at);
    if (length === 0) throw new Error('A draft was changed by another program.');
    writeAt(to, buffer.subarray(0, length), at);
    at += length;
  }
}

const removeTree = (path: Buffer) => fs.rmSync(path, { recursive: true, force: true });

/** For when the guard could not: on Windows, or after a power failure. */
function removeAbandoned(folder: Buffer): void {
  try {
    for (const name of fs.readdirSync(folder)) {
      const owner = name.startsWith(prefix) ? /^(\d+)-/.exec(name.slice(prefix.length))?.[1] : undefined;
      if (owner !== undefined && !isAlive(Number(owner))) removeTree(inFolder(folder, name));
    }
  } catch (error) {
    // The folder cannot be listed, or the drafts are those of another user.
    if (!hasCode(error, 'EACCES', 'EPERM')) throw error;
  }
}
