import { createWriteStream } from 'node:fs';
import { copyFile, mkdir, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { EngineImages } from '../engine.ts';
import { makeProcessFolder } from '../../lib/process-folder.ts';
import { findAccelerator } from './accelerator.ts';
import { getImageDiskFolder, listImagesWithDisks, type VmFolders } from './folders.ts';
import { ensureKit } from './kit.ts';
import { readMachineJson, writeMachineJson } from './owner/json-file.ts';
import { runKernel } from './run-kernel.ts';

/** The timeout for the machine that unpacks the files of an image. It takes 5 to 12 s when emulated. */
const unpackTimeoutMs = 300_000;

/**
 * Converts a container image into a disk for virtual machines, unless that disk exists. Without root, only a guest
 * kernel can write a file system with all owners, links and modes. So the image is exported as a tar file into a
 * temporary folder, a temporary machine unpacks the tar onto an empty disk, and the folder is then renamed into place.
 * @throws LabError 'image/unavailable'
 */
export async function ensureImageDisk(
  containerImages: EngineImages,
  folders: VmFolders,
  tag: string,
  signal: AbortSignal,
): Promise<void> {
  const folder = getImageDiskFolder(folders, tag);
  const image = await containerImages.openFiles?.(tag);
  if (image === undefined)
    throw new LabError('image/unavailable', `There is no container engine with the image ${tag}.`);
  if (image.architecture !== 'amd64')
    throw new LabError(
      'image/unavailable',
      `The image ${tag} is for ${image.architecture}, but virtual machines run amd64.`,
    );
  const existingConfig = await readMachineJson<{ readonly imageId: string }>(`${folder}/config.json`);
  // Ensure the boot kit (the kernel, modules and agent of all machines) even if the disk exists, because an update of
  // Quorate can need a new kit.
  const kitFolder = await ensureKit(folders, signal);
  if (existingConfig?.imageId === image.id) return;
  await mkdir(dirname(folder), { recursive: true });
  const buildFolder = await makeProcessFolder(dirname(folder), '.next-', (leftover) =>
    rm(leftover, { recursive: true, force: true }),
  );
  try {
    await image.writeTo(createWriteStream(`${buildFolder}/files.tar`), signal);
    await copyFile(`${kitFolder}/empty.qcow2`, `${buildFolder}/disk.qcow2`);
    const output = await runKernel({
      kernelFolder: kitFolder,
      accelerator: await findAccelerator(kitFolder),
      taskKernelArg: 'quorate.unpack',
      timeoutMs: unpackTimeoutMs,
      signal,
      extraQemuArgs: [
        ...driveArgs(`${buildFolder}/disk.qcow2`, 'format=qcow2,cache=unsafe'),
        ...driveArgs(`${kitFolder}/kit.img`, 'format=raw,readonly=on'),
        ...driveArgs(`${buildFolder}/files.tar`, 'format=raw,readonly=on'),
      ],
    });
    if (!output.includes('quorate: unpacked'))
      throw new LabError('image/unavailable', `The image ${tag} could not be made into a disk.`, {
        detail: output.trim(),
      });
    await rm(`${buildFolder}/files.tar`);
    await writeMachineJson(`${buildFolder}/config.json`, { ...image.config, imageId: image.id });
    await rm(folder, { recursive: true, force: true });
    await rename(buildFolder, folder);
    await removeUnusedDisks(containerImages, folders);
  } finally {
    await rm(buildFolder, { recursive: true, force: true });
  }
}

/** Returns the size in bytes of the disk of each image that has one, by tag. */
export async function measureImageDisks(folders: VmFolders): Promise<ReadonlyMap<string, number>> {
  const entries = (await listImagesWithDisks(folders)).map(async (tag) => {
    // Another process can remove a disk at any time.
    const stats = await stat(`${getImageDiskFolder(folders, tag)}/disk.qcow2`).catch(() => null);
    // The unit of `blocks` is 512 bytes on every file system. Unlike `size`, it leaves out the holes of a sparse file.
    return stats === null ? [] : [[tag, stats.blocks * 512] as const];
  });
  return new Map((await Promise.all(entries)).flat());
}

/** Removes the disks of images that no longer exist. Nodes keep their own disks. */
async function removeUnusedDisks(containerImages: EngineImages, folders: VmFolders): Promise<void> {
  for (const tag of await listImagesWithDisks(folders))
    if (!(await containerImages.exists(tag)))
      await rm(getImageDiskFolder(folders, tag), { recursive: true, force: true });
}

/** Builds the QEMU arguments for a disk. QEMU requires commas in paths to be doubled. */
const driveArgs = (file: string, options: string) => [
  '-drive',
  `if=virtio,${options},file=${file.replaceAll(',', ',,')}`,
];
