import { access, mkdir, readdir, rm } from 'node:fs/promises';
import { createDiskFromImage, createDiskFromSaved } from './disk.ts';
import { readMachineJson, writeMachineJson } from './json-file.ts';
import type { DockerListEntry } from './list-entry.ts';
import { OwnerApiError } from './api-error.ts';

const volumesFolder = 'volumes';
const getVolumeFolder = (name: string) => `${volumesFolder}/${encodeURIComponent(name)}`;
/** Returns the folder that holds the disk of a volume. */
export const volumeDisk = (name: string) => `${getVolumeFolder(name)}/disk`;

interface StoredVolume {
  readonly version: 1;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * Implements the Docker volumes API for virtual machines. A volume gets a disk when a node is created with it; until
 * then it only has labels.
 */
export class MachineVolumes {
  readonly #volumes = new Map<string, StoredVolume>();

  /** @param listNodesUsing returns the names of the nodes that use a volume */
  constructor(private readonly listNodesUsing: (volume: string) => readonly string[]) {}

  async open(): Promise<void> {
    await mkdir(volumesFolder, { recursive: true });
    for (const name of await readdir(volumesFolder)) {
      const stored = await readMachineJson<StoredVolume>(`${volumesFolder}/${name}/volume.json`);
      if (stored !== null) this.#volumes.set(stored.name, stored);
    }
  }

  get count(): number {
    return this.#volumes.size;
  }

  async create(body: { readonly Name: string; readonly Labels?: Readonly<Record<string, string>> }): Promise<object> {
    const stored: StoredVolume = { version: 1, name: body.Name, labels: body.Labels ?? {} };
    if (!this.#volumes.has(stored.name)) {
      this.#volumes.set(stored.name, stored);
      await mkdir(getVolumeFolder(stored.name), { recursive: true });
      await writeMachineJson(`${getVolumeFolder(stored.name)}/volume.json`, stored);
    }
    return this.get(stored.name);
  }

  get(name: string): DockerListEntry {
    const stored = this.#volumes.get(name);
    if (stored === undefined) throw new OwnerApiError(404, `get ${name}: no such volume`);
    return { Name: name, Labels: stored.labels, Driver: 'disk' };
  }

  list(): readonly DockerListEntry[] {
    return [...this.#volumes.keys()].map((name) => this.get(name));
  }

  async remove(name: string): Promise<void> {
    // Throws if there is no such volume.
    this.get(name);
    const nodeNames = this.listNodesUsing(name);
    if (nodeNames.length > 0) throw new OwnerApiError(409, `volume is in use - [${nodeNames.join(', ')}]`);
    this.#volumes.delete(name);
    await rm(getVolumeFolder(name), { recursive: true, force: true });
  }

  /**
   * Returns the folder of a volume's disk. If the volume has no disk yet, creates it from `source`: an empty disk
   * image, or the folder of a saved disk.
   */
  async ensureDisk(
    name: string,
    source: { readonly emptyDiskFile: string } | { readonly savedDiskFolder: string },
  ): Promise<string> {
    if (!this.#volumes.has(name)) await this.create({ Name: name });
    const diskFolder = volumeDisk(name);
    const exists = await access(diskFolder).then(
      () => true,
      () => false,
    );
    if (!exists)
      await ('savedDiskFolder' in source
        ? createDiskFromSaved(source.savedDiskFolder, diskFolder)
        : createDiskFromImage(source.emptyDiskFile, diskFolder));
    return diskFolder;
  }
}
