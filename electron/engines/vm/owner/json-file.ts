import { rm, stat } from 'node:fs/promises';
import { listDamagedFiles } from '../../../lib/state/damaged-files.ts';
import { StateFile } from '../../../lib/state/state-file.ts';

/**
 * Opens a state file in the folder of a virtual machine, volume or the like. Writing it never recreates a folder that
 * was removed.
 */
export const openMachineStateFile = (path: string): StateFile => new StateFile(path, { requiresExistingFolder: true });

/** Replaces a JSON file atomically, so that a killed process leaves either the old or the new content. */
export function writeMachineJson(path: string, value: unknown): Promise<void> {
  return openMachineStateFile(path).write(`${JSON.stringify(value, null, 2)}\n`);
}

/** Reads a JSON file. Returns null if it does not exist, or if it was corrupt and has been moved aside. */
export async function readMachineJson<T>(path: string): Promise<T | null> {
  return ((await openMachineStateFile(path).readJson()) as T | undefined) ?? null;
}

/**
 * Removes a folder that a killed process has left without a metadata file. A folder whose metadata file was corrupt,
 * and has been moved aside, is kept with its disks.
 */
export async function removeUnfinishedFolder(folder: string): Promise<void> {
  const hadCorruptMetadata = (await listDamagedFiles(folder)).length > 0;
  if (!hadCorruptMetadata) await rm(folder, { recursive: true });
}

/** Checks whether a path exists. */
export const fileExists = (path: string): Promise<boolean> =>
  stat(path).then(
    () => true,
    () => false,
  );
