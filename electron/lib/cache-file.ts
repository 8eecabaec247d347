import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import zlib from 'node:zlib';
import { cacheFolder } from './user-folders.ts';

/** Bytes at the start of a file: the checksum of the source and of what was made from it. */
const sumBytes = 4;

/**
 * Stands for the source of a file. Only for a path from {@link cacheFile}, since an older Node has no such function.
 */
export const checksum = (source: Buffer | string): number => zlib.crc32(source);

/**
 * The path of a file that spares the next process some work.
 * @returns null if nothing is to be kept: with the home folder of another user, as under `sudo` on macOS, and before
 *   Node 22.2, except in 20
 */
export function cacheFile(name: string): string | null {
  if (zlib.crc32 === undefined) return null;
  return orNull(() => {
    const { platform, env } = process;
    const home = homedir();
    return isOwn(home) ? join(cacheFolder({ platform, env, home }), 'code', name) : null;
  });
}

/** Null unless the file is whole, and was made from the source with this checksum. */
export function readCached(file: string, sourceSum: number): Buffer | null {
  return orNull(() => {
    if (!isOwn(file)) return null;
    const bytes = readFileSync(file);
    const made = bytes.subarray(sumBytes);
    return bytes.readUInt32BE() === zlib.crc32(made, sourceSum) ? made : null;
  });
}

/** Never throws. */
export function writeCached(file: string, sourceSum: number, made: Buffer): void {
  const bytes = Buffer.concat([Buffer.alloc(sumBytes), made]);
  bytes.writeUInt32BE(zlib.crc32(made, sourceSum));
  orNull(() => {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    // If two commands write at once, or one is killed, the checksum is wrong and the next command writes it again.
    writeFileSync(file, bytes, { mode: 0o600 });
  });
}

/** Code that another user could have written is never run. Windows has no user ids, but its folder is private. */
function isOwn(path: string): boolean {
  return process.geteuid === undefined || statSync(path).uid === process.geteuid();
}

/** Without the file a command only starts more slowly, so a missing one or a full or read-only disk is no error. */
function orNull<T>(work: () => T): T | null {
  try {
    return work();
  } catch {
    return null;
  }
}
