import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import zlib from 'node:zlib';
import { thisHost } from './host.ts';
import { getCacheFolder } from './user-folders.ts';

/**
 * The size of a cache file's header: one CRC-32 over the cached content and its *source*, the text that it was made
 * from.
 */
const checksumBytes = 4;

/**
 * Returns the checksum that identifies the source of a cache file. Call it only after {@link getCacheFilePath} has
 * returned a path, since older versions of Node have no `zlib.crc32`.
 */
export const checksumCacheSource = (source: Buffer | string): number => zlib.crc32(source);

/**
 * Returns the path of a file in the user's code cache, which speeds up the start of later processes.
 * Returns null if the home folder belongs to another user, as under `sudo` on macOS. Also returns null if this version
 * of Node has no `zlib.crc32` (before 22.2, except in 20).
 */
export function getCacheFilePath(name: string): string | null {
  if (zlib.crc32 === undefined) return null;
  return tryOrNull(() => {
    const host = thisHost();
    return isOwnedByUser(host.home) ? join(getCacheFolder(host), 'code', name) : null;
  });
}

/**
 * Reads a cache file. Returns null unless it is intact, belongs to this user, and was made from the source with this
 * checksum.
 */
export function readCacheFile(file: string, sourceChecksum: number): Buffer | null {
  return tryOrNull(() => {
    if (!isOwnedByUser(file)) return null;
    const bytes = readFileSync(file);
    const content = bytes.subarray(checksumBytes);
    return bytes.readUInt32BE() === zlib.crc32(content, sourceChecksum) ? content : null;
  });
}

/** Writes a cache file. Never throws. */
export function writeCacheFile(file: string, sourceChecksum: number, content: Buffer): void {
  const bytes = Buffer.concat([Buffer.alloc(checksumBytes), content]);
  bytes.writeUInt32BE(zlib.crc32(content, sourceChecksum));
  tryOrNull(() => {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    // If two commands write at once, or one is killed, the checksum is wrong and the next command writes it again.
    writeFileSync(file, bytes, { mode: 0o600 });
  });
}

/**
 * Whether a path belongs to this user, so that code that another user could have written is never run. Windows has no
 * user ids, but its cache folder is private.
 */
function isOwnedByUser(path: string): boolean {
  return process.geteuid === undefined || statSync(path).uid === process.geteuid();
}

/**
 * Returns null on any error. Without the cache a command only starts more slowly, so a missing file or a full or
 * read-only disk is no failure.
 */
function tryOrNull<T>(work: () => T): T | null {
  try {
    return work();
  } catch {
    return null;
  }
}
