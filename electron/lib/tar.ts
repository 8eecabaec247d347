import { pipeline, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { extract, pack, type Extract } from 'tar-stream';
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

/**
 * The regular files directly in the folder with which a tar begins, by name. Null if it begins with something else.
 * @throws LabError 'source/unreadable' if a file is too large to be loaded
 */
export async function tarFolder(archive: Archive): Promise<ReadonlyMap<string, Uint8Array> | null> {
  const files = new Map<string, Uint8Array>();
  let folder: string | null = null;
  for await (const entry of entriesOf(archive)) {
    const { name, type, size = 0 } = entry.header;
    if (folder === null && type !== 'directory') return null;
    folder ??= name.replace(/\/?$/, '/');
    const own = name.slice(folder.length);
    if (type !== 'file' || own.includes('/')) entry.resume();
    else if (size > wholeFileLimit) throw tooLarge(name);
    else files.set(own, await buffer(entry));
  }
  return files;
}
