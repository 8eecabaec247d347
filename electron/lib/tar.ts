import { pipeline, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { extract, pack, type Entry } from 'tar-stream';
import { LabError } from '../../shared/errors.ts';
import { readStreamTail, createFileTooLargeError, maxWholeFileBytes, type FileTail } from './file-end.ts';

/** A file in an archive. */
export interface TarFile {
  /** The relative path, with forward slashes. */
  readonly path: string;
  readonly content: Uint8Array;
  /** Permission bits, e.g. 0o644. */
  readonly mode: number;
}

/**
 * Creates a tar with files owned by root. They have no modification times, so that the same files always result
 * in the same bytes.
 */
export function packTar(files: readonly TarFile[]): Promise<Buffer> {
  const archive = pack();
  for (const { path, content, mode } of files)
    archive.entry({ name: path, mode, mtime: new Date(0), uname: 'root', gname: 'root' }, Buffer.from(content));
  archive.finalize();
  return buffer(archive);
}

/** A tar archive, in memory or as a stream. */
type Archive = Buffer | NodeJS.ReadableStream;

/**
 * Visits the entries of an archive in order, until `visit` returns false. What it does not read of an entry is skipped.
 * @throws LabError 'source/unreadable' if the archive breaks off, as an engine's does if a file changes meanwhile
 */
async function visitEntries(archive: Archive, visit: (entry: Entry) => Promise<boolean>): Promise<void> {
  const entries = extract();
  // Errors are ignored here and on each entry, because the loop over the entries receives them.
  pipeline(Buffer.isBuffer(archive) ? Readable.from(archive) : archive, entries, () => undefined);
  try {
    for await (const entry of entries) {
      entry.on('error', () => undefined);
      if (!(await visit(entry))) return;
      entry.resume();
    }
  } catch (error) {
    if (error instanceof LabError) throw error;
    throw new LabError('source/unreadable', 'The files could not be read to their end.', {
      detail: String(error),
      cause: error,
    });
  }
}

/** Returns the last `maxBytes` of the first regular file in a tar, or null if there is none. */
export async function readFirstTarFileTail(archive: Archive, maxBytes: number): Promise<FileTail | null> {
  let firstFile: FileTail | null = null;
  await visitEntries(archive, async (entry) => {
    if (entry.header.type === 'file') firstFile ??= await readStreamTail(entry, maxBytes);
    return true;
  });
  return firstFile;
}

/**
 * Visits the direct children of the folder that is a tar's first entry.
 * @returns false if the first entry is not a folder
 */
async function visitFolderEntries(archive: Archive, visit: (name: string, entry: Entry) => unknown): Promise<boolean> {
  let folder: string | null = null;
  let isFolder = true;
  await visitEntries(archive, async (entry) => {
    const { name, type } = entry.header;
    const isFirstEntry = folder === null;
    if (isFirstEntry) isFolder = type === 'directory';
    if (!isFolder) return false;
    // The first entry sets the folder's name, which gets exactly one slash at its end.
    folder ??= name.replace(/\/?$/, '/');
    const relativeName = name.slice(folder.length).replace(/\/$/, '');
    const isDirectChild = relativeName !== '' && !relativeName.includes('/');
    if (isDirectChild) await visit(relativeName, entry);
    return true;
  });
  return isFolder;
}

/**
 * Reads the regular files directly in the folder that is a tar's first entry, by name. Null if the first entry is not a
 * folder.
 * @throws LabError 'source/unreadable' if a file is too large to be loaded
 */
export async function readTarFolder(archive: Archive): Promise<ReadonlyMap<string, Uint8Array> | null> {
  const files = new Map<string, Uint8Array>();
  const isFolder = await visitFolderEntries(archive, async (relativeName, entry) => {
    const { name, type, size = 0 } = entry.header;
    if (size > maxWholeFileBytes) throw createFileTooLargeError(name);
    if (type === 'file') files.set(relativeName, await buffer(entry));
  });
  return isFolder ? files : null;
}

/**
 * Lists the names of the direct children of the folder that is a tar's first entry, whatever their size. Null if the
 * first entry is not a folder.
 */
export async function listTarFolder(archive: Archive): Promise<readonly string[] | null> {
  const names: string[] = [];
  return (await visitFolderEntries(archive, (name) => names.push(name))) ? names : null;
}
