import { chmodSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/**
 * Writes a file atomically, by renaming a temporary one. Creates its directory.
 * @param mode permissions, 0600 for files with secrets
 * @returns false if the file had this text already, and was left alone
 */
export function writeFileIfChanged(path: string, text: string, mode = 0o600): boolean {
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return false;
  replaceFilesInOrder([[path, text]], mode);
  return true;
}

/**
 * Like {@link writeFileIfChanged}, but unconditional and for files that belong together. Writes them all first, then
 * renames them in this order, as quickly as possible.
 */
export function replaceFilesInOrder(files: readonly (readonly [path: string, text: string])[], mode = 0o600): void {
  for (const [path, text] of files) {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(temporaryPath(path), text, { mode, flush: true });
    chmodSync(temporaryPath(path), mode);
  }
  for (const [path] of files) renameSync(temporaryPath(path), path);
}

const temporaryPath = (path: string) => `${path}.new`;

/** Writes `key: "value"` lines, which are valid YAML. */
export function writeFlatYaml(path: string, values: Readonly<Record<string, string>>): void {
  const lines = Object.entries(values).map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`);
  writeFileIfChanged(path, lines.join(''));
}

/** Reads a file written by {@link writeFlatYaml}, ignoring other lines. Returns `null` if it does not exist. */
export function readFlatYaml(path: string): Readonly<Record<string, string>> | null {
  if (!existsSync(path)) return null;
  const values: Record<string, string> = {};
  for (const line of readFileSync(path, 'utf8').split('\n')) {
    // Matches a key and a JSON string, e.g. `name: "node-1"`.
    const match = /^([a-z_]+): ("(?:[^"\\]|\\.)*")$/.exec(line);
    if (match?.[1] !== undefined && match[2] !== undefined) values[match[1]] = JSON.parse(match[2]) as string;
  }
  return values;
}
