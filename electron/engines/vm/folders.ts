import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { getCacheFolder, getStateFolder } from '../../lib/user-folders.ts';
import type { HostEnvironment } from '../../lib/host.ts';
import { packageRoot } from '../../lib/package-root.ts';

/** The folders in which the engine for virtual machines stores its files. */
export interface VmFolders {
  /** The folder for nodes, networks, volumes and snapshots. */
  readonly state: string;
  /** The folder for what can be rebuilt: the disks of images, and the files with which machines boot. */
  readonly cache: string;
}

/** Returns this user's folders for virtual machines. */
export const getVmFolders = (host: HostEnvironment): VmFolders => ({
  state: join(getStateFolder(host), 'machines'),
  cache: join(getCacheFolder(host), 'machines'),
});

/** The file name, in the state folder, of the API socket of the owner process, which runs all virtual machines. */
export const ownerSocketName = 'docker.sock';

/** Returns the folder with the disk and the configuration of a container image. */
export const getImageDiskFolder = ({ cache }: VmFolders, tag: string) => join(cache, 'images', encodeURIComponent(tag));

/** Lists the tags of the images that have a disk. */
export async function listImagesWithDisks({ cache }: VmFolders): Promise<readonly string[]> {
  const names = await readdir(join(cache, 'images')).catch(() => []);
  // Skip disks that are still being built.
  return names.filter((name) => !name.includes('.next-')).map(decodeURIComponent);
}

/** The folder with the sources of the boot kit: the kernel, modules and agent with which every machine boots. */
export const bootKitSourcesFolder = join(packageRoot, 'resources', 'vm');

let bootKitHash: string | null = null;

/** Returns the folder of the boot kit. Its name contains a hash of the kit's sources. */
export function getBootKitFolder({ cache }: VmFolders): string {
  if (bootKitHash === null) {
    const hash = createHash('sha256');
    for (const name of readdirSync(bootKitSourcesFolder).toSorted())
      hash.update(`${name}\0`).update(readFileSync(join(bootKitSourcesFolder, name)));
    bootKitHash = hash.digest('hex').slice(0, 12);
  }
  return join(cache, `kit-${bootKitHash}`);
}
