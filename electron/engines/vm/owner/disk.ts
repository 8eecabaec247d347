import { execFile } from 'node:child_process';
import { copyFile, constants, link, mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

/**
 * The disks of virtual machines. A disk is a folder with the copy-on-write layers `0.qcow2`, `1.qcow2` and so on. Only
 * the last layer is written, and each holds its differences from the previous one. Nodes and snapshots share layers as
 * hard links, so the file system frees a layer when nobody needs it, and each layer finds its backing file in whichever
 * folder it is opened.
 */

/** The disk size that the guest sees. The file holds only what was written. */
const virtualSizeBytes = 16 * 1024 ** 3;

const layerName = (number: number) => `${number}.qcow2`;

/** Lists the file names of a disk's layers, from the base to the writable one. */
async function listLayers(disk: string): Promise<readonly string[]> {
  const count = (await readdir(disk)).filter((name) => /^\d+\.qcow2$/.test(name)).length;
  return Array.from({ length: count }, (_, number) => layerName(number));
}

/** Returns the path of a disk's writable layer. */
export async function getTopLayer(disk: string): Promise<string> {
  return join(disk, (await listLayers(disk)).at(-1) ?? layerName(0));
}

/** Creates a disk whose base layer is an image file, which is never written. */
export function createDiskFromImage(file: string, disk: string): Promise<void> {
  return createAtomically(disk, (folder) => linkOrCopyFile(file, join(folder, layerName(0))));
}

/** Creates a disk on top of the layers of a saved disk, which are never written again. */
export function createDiskFromSaved(saved: string, disk: string): Promise<void> {
  return createAtomically(disk, (folder) => linkFolderFiles(saved, folder));
}

/**
 * Builds a disk in a temporary folder and renames it, so that it appears only when complete, even if this process is
 * killed.
 */
async function createAtomically(disk: string, fill: (folder: string) => Promise<void>): Promise<void> {
  const temporaryFolder = `${disk}.next`;
  await rm(temporaryFolder, { recursive: true, force: true });
  await mkdir(temporaryFolder, { recursive: true });
  await fill(temporaryFolder);
  await addLayer(temporaryFolder);
  await rename(temporaryFolder, disk);
}

/** Hard-links all files of a folder into another one. */
export async function linkFolderFiles(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true });
  for (const name of await readdir(from)) await linkOrCopyFile(join(from, name), join(to, name));
}

/** Adds an empty writable layer. The previous layer must not be written any more. @returns its path */
export async function addLayer(disk: string): Promise<string> {
  const layerNumber = (await listLayers(disk)).length;
  const path = join(disk, layerName(layerNumber));
  // `-u` avoids opening the backing file, which a running machine has locked.
  const args = [
    'create',
    '-q',
    '-u',
    '-f',
    'qcow2',
    '-F',
    'qcow2',
    '-b',
    layerName(layerNumber - 1),
    path,
    String(virtualSizeBytes),
  ];
  await promisify(execFile)('qemu-img', args);
  return path;
}

/** Returns the bytes that the last layer occupies: what a node changed since it was created or last saved. */
export async function measureTopLayer(disk: string): Promise<number> {
  return (await stat(await getTopLayer(disk))).blocks * 512;
}

/** Hard-links a file, or copies it if the paths are on different file systems. */
export async function linkOrCopyFile(from: string, to: string): Promise<void> {
  try {
    await link(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    await copyFile(from, to, constants.COPYFILE_FICLONE);
  }
}
