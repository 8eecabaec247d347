import { rm, stat } from 'node:fs/promises';
import { damagedFiles } from '../../../lib/state/damaged-files.ts';
import { StateFile } from '../../../lib/state/state-file.ts';

/** A file in the folder of a node, volume or the like. Writing it never brings back a folder that was removed. */
export const machineFile = (path: string): StateFile => new StateFile(path, { needsFolder: true });

/** Replaces a file as a whole, so that a process that is killed meanwhile leaves the old or the new content. */
export function writeJson(path: string, value: unknown): Promise<void> {
  return machineFile(path).write(`${JSON.stringify(value, null, 2)}\n`);
}

/** Null if there is no such file, or if it was damaged and is now kept aside. */
export async function readJson<T>(path: string): Promise<T | null> {
  return ((await machineFile(path).readJson()) as T | undefined) ?? null;
}

/**
 * Removes a folder without a description, which a killed process has left. If the description was damaged, the disks
 * stay as long as its copy does.
 */
export async function removeUnfinished(folder: string): Promise<void> {
  if ((await damagedFiles(folder)).length === 0) await rm(folder, { recursive: true });
}

export const exists = (path: string): Promise<boolean> =>
  stat(path).then(
    () => true,
    () => false,
  );
