import { pipeline, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { extract, pack, type Entry, type Extract } from 'tar-stream';
import { keepEnd, tooLarge, wholeFileLimit, type FileEnd } from './file-end.ts';

/** A file in an archive. */
export interface TarFile {
  /** Relative, with forward slashes. */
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

/** A tar, whole or as it arrives. */
type Archive = Buffer | NodeJS.ReadableStream;

/** An entry has to be read or resumed before the next one comes. The archive is closed when the loop is left. */
function entriesOf(archive: Archive): Extract {
  const entries = extract();
  // The loop over the entries gets the error.
  pipeline(Buffer.isBuffer(archive) ? Readable.from(archive) : archive, entries, () => undefined);
  return entries;
}

/** The last `most` bytes of the first regular file of a tar, or null if there is none. */
export async function firstTarFile(archive: Archive, most: number): Promise<FileEnd | null> {
  let found: FileEnd | null = null;
  for await (const entry of entriesOf(archive)) {
    if (entry.header.type === 'file' && found === null) found = await keepEnd(entry, most);
    else entry.resume();
  }
  return found;
}

/** Visits what is directly in the folder with which a tar begins. @returns false if it begins with something else */
async function eachInFolder(archive: Archive, visit: (name: string, entry: Entry) => unknown): Promise<boolean> {
  let folder: string | null = null;
  for await (const entry of entriesOf(archive)) {
    const { name, type } = entry.header;
    if (folder === null && type !== 'directory') return false;
    folder ??= name.replace(/\/?$/, '/');
    const own = name.slice(folder.length).replace(/\/$/, '');
    if (own !== '' && !own.includes('/')) await visit(own, entry);
    entry.resume();
  }
  return true;
}

/**
 * The regular files directly in the folder with which a tar begins, by name. Null if it begins with something else.
 * @throws LabError 'source/unreadable' if a file is too large to be loaded
 */
export async function tarFolder(archive: Archive): Promise<ReadonlyMap<string, Uint8Array> | null> {
  const files = new Map<string, Uint8Array>();
  const isFolder = await eachInFolder(archive, async (own, entry) => {
    const { name, type, size = 0 } = entry.header;
    if (size > wholeFileLimit) throw tooLarge(name);
    if (type === 'file') files.set(own, await buffer(entry));
  });
  return isFolder ? files : null;
}

/** The names of all that is directly in that folder, whatever its size. */
export async function tarNames(archive: Archive): Promise<readonly string[] | null> {
  const names: string[] = [];
  return (await eachInFolder(archive, (name) => names.push(name))) ? names : null;
}
