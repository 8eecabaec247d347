import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { extract } from 'tar-stream';
import { LabError } from '../../../shared/errors.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import { hashBuildContext, packBuildContext, readBuildContext } from '../../lib/build-context.ts';
import { packageRoot } from '../../lib/package-root.ts';
import type { EngineImages, ImageFiles } from '../engine.ts';
import { buildWithArchiveFallback } from '../debian-archive.ts';
import { getContainerImageFiles, packInitFiles, initProgramPath, packUpload, type ImageUpload } from './image-files.ts';

const readDiskContext = () => readBuildContext(join(packageRoot, 'resources', 'incus-vm'), 'incus-vm');

/**
 * Returns a hash of everything that a virtual machine's disk contains in addition to the files of its container image.
 */
export async function getDiskVersion(): Promise<string> {
  return hashBuildContext(readDiskContext(), await readFile(initProgramPath, 'utf8'));
}

/**
 * Builds a bootable disk from a container image, and passes it to `upload` as an Incus virtual machine image. The build
 * runs in the container engine, so this computer needs neither QEMU nor Linux. It yields a temporary image that
 * contains the file `disk.qcow2`, which is streamed into the upload.
 * @throws LabError 'image/unavailable' | 'image/build-failed'
 */
export async function withVirtualMachineImage<T>(
  { localImages, tag }: { readonly localImages: EngineImages; readonly tag: string },
  upload: (image: ImageUpload) => Promise<T>,
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<T> {
  const { architecture, config } = await getContainerImageFiles(localImages, tag);
  const context = readDiskContext();
  const files = [...context.files, { path: 'init-files.tar', content: await packInitFiles(config), mode: 0o644 }];
  // If this process is killed, the temporary image is left behind. The `quorate/` tag lets `quorate doctor` find it.
  const temporaryTag = `quorate/disk:${randomBytes(4).toString('hex')}`;
  try {
    const pack = (parentTag: string) => packBuildContext({ ...context, files }, parentTag);
    await buildWithArchiveFallback(localImages, { tag: temporaryTag, parentTag: tag, pack }, onLine, signal);
    const diskImageFiles = await getContainerImageFiles(localImages, temporaryTag);
    return await upload(
      await packUpload({
        tag,
        architecture,
        config,
        rootfsPartName: 'rootfs.img',
        writeRootfs: (target) => writeDisk(diskImageFiles, target, signal),
        properties: { 'quorate.disk': await getDiskVersion() },
        // Incus passes no environment variables to a virtual machine. So the node's configuration (`user.node`) reaches
        // the machine as a template file, which Incus renders.
        template: { path: '/usr/lib/quorate/node', name: 'node.tpl', text: '{{ config_get("user.node", "") }}' },
      }),
    );
  } finally {
    await localImages.remove(temporaryTag);
  }
}

/** Extracts `disk.qcow2` from the built image and writes it to `target`. */
async function writeDisk(files: ImageFiles, target: NodeJS.WritableStream, signal: AbortSignal): Promise<void> {
  const entries = extract();
  const copyDiskEntry = async () => {
    let isFound = false;
    for await (const entry of entries) {
      const isDisk = entry.header.name === 'disk.qcow2';
      if (isDisk) await pipeline(entry, target, { end: false, signal });
      else entry.resume();
      isFound ||= isDisk;
    }
    if (!isFound) throw new LabError('image/build-failed', 'The build for virtual machines produced no disk.');
  };
  // Wait for the export as well as the copy, because the image cannot be removed before its export has finished.
  await waitForAll([files.writeTo(entries, signal), copyDiskEntry()]);
  target.end();
}
