import { access, mkdir, readdir, rm } from 'node:fs/promises';
import { createDiskFromImage, createDiskFromSaved } from './disk.ts';
import { readMachineJson, writeMachineJson } from './json-file.ts';
import type { DockerListEntry } from './list-entry.ts';
import { OwnerApiError } from './api-error.ts';

const folder = 'volumes';
const getFolder = (name: string) => `${folder}/${encodeURIComponent(name)}`;
const diskOf = (name: string) => `${getFolder(name)}/disk`;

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

  /** @param usersOf lists the names of the nodes that have a volume */
  constructor(private readonly usersOf: (volume: string) => readonly string[]) {}

  async open(): Promise<void> {
    await mkdir(folder, { recursive: true });
    for (const name of await readdir(folder)) {
      const stored = await readMachineJson<StoredVolume>(`${folder}/${name}/volume.json`);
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
      await mkdir(getFolder(stored.name), { recursive: true });
      await writeMachineJson(`${getFolder(stored.name)}/volume.json`, stored);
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
    const users = this.usersOf(name);
    if (users.length > 0) throw new OwnerApiError(409, `volume is in use - [${users.join(', ')}]`);
    this.#volumes.delete(name);
    await rm(getFolder(name), { recursive: true, force: true });
  }

  /**
   * Returns the folder of a volume's disk, and creates the disk if the volume has none.
   * @param from an empty disk image, or the folder of a saved disk
   */
  async ensureDisk(name: string, from: { readonly empty: string } | { readonly saved: string }): Promise<string> {
    if (!this.#volumes.has(name)) await this.create({ Name: name });
    const disk = diskOf(name);
    const exists = await access(disk).then(
      () => true,
      () => false,
    );
    if (!exists)
      await ('saved' in from ? createDiskFromSaved(from.saved, disk) : createDiskFromImage(from.empty, disk));
    return disk;
  }
}

export { diskOf as volumeDisk };
