import { createWriteStream } from 'node:fs';
import { copyFile, mkdir, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { EngineImages } from '../engine.ts';
import { makeProcessFolder } from '../../lib/process-folder.ts';
import { findAccelerator } from './accelerator.ts';
import { imageFolder, imagesWithDisks, type VmFolders } from './folders.ts';
import { ensureKit } from './kit.ts';
import { readJson, writeJson } from './owner/json-file.ts';
import { runKernel } from './run-kernel.ts';

/** Milliseconds for the machine that unpacks the files of an image. It takes 5 to 12 s when emulated. */
const unpackTimeout = 300_000;

/**
 * Makes a disk of a container image, once per image. A machine unpacks the files, since only a kernel can write a file
 * system with all owners, links and modes without root.
 * @param containers the engine that has the image
 * @throws LabError 'image/unavailable'
 */
export async function ensureImageDisk(
  containers: EngineImages,
  folders: VmFolders,
  tag: string,
  signal: AbortSignal,
): Promise<void> {
  const folder = imageFolder(folders, tag);
  const image = await containers.files?.(tag);
  if (image === undefined)
    throw new LabError('image/unavailable', `There is no container engine with the image ${tag}.`);
  if (image.architecture !== 'amd64')
    throw new LabError(
      'image/unavailable',
      `The image ${tag} is for ${image.architecture}, but virtual machines run amd64.`,
    );
  const known = await readJson<{ readonly imageId: string }>(`${folder}/config.json`);
  // Also for a disk that exists: an update of Quorate can need another kit.
  const kit = await ensureKit(folders, signal);
  if (known?.imageId === image.id) return;
  await mkdir(dirname(folder), { recursive: true });
  const next = await makeProcessFolder(dirname(folder), '.next-', (left) => rm(left, { recursive: true, force: true }));
  try {
    await image.writeTo(createWriteStream(`${next}/files.tar`), signal);
    await copyFile(`${kit}/empty.qcow2`, `${next}/disk.qcow2`);
    const printed = await runKernel({
      kit,
      accelerator: await findAccelerator(kit),
      task: 'quorate.unpack',
      timeout: unpackTimeout,
      signal,
      words: [
        ...drive(`${next}/disk.qcow2`, 'format=qcow2,cache=unsafe'),
        ...drive(`${kit}/kit.img`, 'format=raw,readonly=on'),
        ...drive(`${next}/files.tar`, 'format=raw,readonly=on'),
      ],
    });
    if (!printed.includes('quorate: unpacked'))
      throw new LabError('image/unavailable', `The image ${tag} could not be made into a disk.`, {
        detail: printed.trim(),
      });
    await rm(`${next}/files.tar`);
    await writeJson(`${next}/config.json`, { ...image.config, imageId: image.id });
    await rm(folder, { recursive: true, force: true });
    await rename(next, folder);
    await removeUnused(containers, folders);
  } finally {
    await rm(next, { recursive: true, force: true });
  }
}

/** Removes the disks of images that do not exist any more. Nodes keep theirs. */
async function removeUnused(containers: EngineImages, folders: VmFolders): Promise<void> {
  for (const tag of await imagesWithDisks(folders))
    if (!(await containers.has(tag))) await rm(imageFolder(folders, tag), { recursive: true, force: true });
}

/** A disk as arguments of QEMU, which wants commas in paths twice. */
const drive = (file: string, options: string) => ['-drive', `if=virtio,${options},file=${file.replaceAll(',', ',,')}`];
