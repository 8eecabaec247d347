import { buffer } from 'node:stream/consumers';
import { extract, pack } from 'tar-stream';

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

/** The first regular file of a tar, or null if there is none. */
export async function firstTarFile(archive: Buffer): Promise<Uint8Array | null> {
  const entries = extract();
  entries.end(archive);
  for await (const entry of entries) {
    if (entry.header.type === 'file') return buffer(entry);
    entry.resume();
  }
  return null;
}

/** The regular files directly in the folder with which a tar begins, by name. Null if it begins with something else. */
export async function tarFolder(archive: Buffer): Promise<ReadonlyMap<string, Uint8Array> | null> {
  const entries = extract();
  entries.end(archive);
  const files = new Map<string, Uint8Array>();
  let folder: string | null = null;
  for await (const entry of entries) {
    const { name, type } = entry.header;
    if (folder === null && type !== 'directory') return null;
    folder ??= name.replace(/\/?$/, '/');
    const own = name.slice(folder.length);
    if (type === 'file' && !own.includes('/')) files.set(own, await buffer(entry));
    else entry.resume();
  }
  return files;
}
