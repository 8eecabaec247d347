import { execFile } from 'node:child_process';
import { copyFile, constants, link, mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

/**
 * A disk is a folder with the layers `0.qcow2`, `1.qcow2` and so on. Only the last one is written; each layer has what
 * differs from the one before it. Layers are shared between nodes and snapshots as hard links, so the file system knows
 * when nobody needs one any more, and a layer finds the one before it in every folder.
 */

/** Bytes that the guest sees. The file only has what was written. */
const size = 16 * 1024 ** 3;

const layer = (number: number) => `${number}.qcow2`;

/** Names of the layers, from the first to the one that is written. */
async function layersOf(disk: string): Promise<readonly string[]> {
  const count = (await readdir(disk)).filter((name) => /^\d+\.qcow2$/.test(name)).length;
  return Array.from({ length: count }, (_, number) => layer(number));
}

/** Path of the layer that is written. */
export async function topLayer(disk: string): Promise<string> {
  return join(disk, (await layersOf(disk)).at(-1) ?? layer(0));
}

/** Creates a disk that begins as an image file, which is never written. */
export function diskFrom(file: string, disk: string): Promise<void> {
  return complete(disk, (folder) => share(file, join(folder, layer(0))));
}

/** Creates a disk that begins as the layers of another one, which is never written again: a saved disk. */
export function diskFromSaved(saved: string, disk: string): Promise<void> {
  return complete(disk, (folder) => shareFiles(saved, folder));
}

/** The folder only appears when the disk is complete, even if this process is killed meanwhile. */
async function complete(disk: string, fill: (folder: string) => Promise<void>): Promise<void> {
  const next = `${disk}.next`;
  await rm(next, { recursive: true, force: true });
  await mkdir(next, { recursive: true });
  await fill(next);
  await addLayer(next);
  await rename(next, disk);
}

/** Shares all files with another folder. */
export async function shareFiles(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true });
  for (const name of await readdir(from)) await share(join(from, name), join(to, name));
}

/** Adds an empty layer. The one before it must not be written any more. @returns its path */
export async function addLayer(disk: string): Promise<string> {
  const next = (await layersOf(disk)).length;
  const path = join(disk, layer(next));
  // `-u`: without opening the layer before, which a running machine has locked.
  const words = ['create', '-q', '-u', '-f', 'qcow2', '-F', 'qcow2', '-b', layer(next - 1), path, String(size)];
  await promisify(execFile)('qemu-img', words);
  return path;
}

/** Bytes that the last layer uses: what a node changed since it was created or last saved. */
export async function topLayerBytes(disk: string): Promise<number> {
  return (await stat(await topLayer(disk))).blocks * 512;
}

/** A hard link, or a copy if the folders are on different file systems. */
export async function share(from: string, to: string): Promise<void> {
  try {
    await link(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    await copyFile(from, to, constants.COPYFILE_FICLONE);
  }
}
