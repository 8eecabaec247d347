import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheFolder, stateFolder } from '../../lib/user-folders.ts';
import type { Host } from '../../lib/host.ts';
import { packageRoot } from '../../lib/package-root.ts';

/** Where virtual machines have their files. */
export interface VmFolders {
  /** Nodes, networks, volumes and snapshots. */
  readonly state: string;
  /** What can be made again: kits and the disks of images. */
  readonly cache: string;
}

export const vmFolders = (host: Host): VmFolders => ({
  state: join(stateFolder(host), 'machines'),
  cache: join(cacheFolder(host), 'machines'),
});

/** The socket of the owner process, in the folder for the state. */
export const socketName = 'docker.sock';

/** The folder with the disk and the configuration of a container image. */
export const imageFolder = ({ cache }: VmFolders, tag: string) => join(cache, 'images', encodeURIComponent(tag));

/** Tags of the images that have a disk. */
export async function imagesWithDisks({ cache }: VmFolders): Promise<readonly string[]> {
  const names = await readdir(join(cache, 'images')).catch(() => []);
  // Leaves out disks that are being made.
  return names.filter((name) => !name.includes('.next-')).map(decodeURIComponent);
}

/** What the kit is made with. */
export const kitSources = join(packageRoot, 'resources', 'vm');

let kitVersion: string | null = null;

/** The folder of the kit. It has another name when one of its sources has changed. */
export function kitFolder({ cache }: VmFolders): string {
  if (kitVersion === null) {
    const hash = createHash('sha256');
    for (const name of readdirSync(kitSources).toSorted())
      hash.update(`${name}\0`).update(readFileSync(join(kitSources, name)));
    kitVersion = hash.digest('hex').slice(0, 12);
  }
  return join(cache, `kit-${kitVersion}`);
}
