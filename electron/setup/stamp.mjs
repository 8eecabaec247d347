import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const skippedFolders = new Set(['node_modules', 'dist', 'output', 'release', '.git']);

/**
 * Yields each file at or below a path in a fixed order, except in the folders of modules and build results.
 * @param {string} path
 * @returns {Generator<{ path: string; size: number; mtimeMs: number }>}
 */
export function* walkSources(path) {
  const entry = statSync(path, { throwIfNoEntry: false });
  if (entry === undefined) return;
  if (!entry.isDirectory()) {
    yield { path, size: entry.size, mtimeMs: entry.mtimeMs };
    return;
  }
  for (const name of readdirSync(path).sort()) if (!skippedFolders.has(name)) yield* walkSources(join(path, name));
}

/**
 * Returns a hash that changes when a file below these paths is added, removed or modified. The build compares it with a
 * stamp file to skip work.
 */
export function fingerprintSources(paths) {
  const hash = createHash('sha256');
  for (const path of paths)
    for (const file of walkSources(path)) hash.update(`${file.path} ${file.size} ${file.mtimeMs}\n`);
  return hash.digest('hex');
}

/** Whether all `outputs` exist, and the stamp file says that they were built from sources with this fingerprint. */
export function isFresh(stamp, sourceFingerprint, outputs) {
  return (
    existsSync(stamp) && readFileSync(stamp, 'utf8') === sourceFingerprint && outputs.every((path) => existsSync(path))
  );
}

/** Writes the stamp file, which records that the outputs were built from sources with this fingerprint. */
export function writeStamp(stamp, sourceFingerprint) {
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, sourceFingerprint);
}
