import { access, mkdir, readdir, rm } from 'node:fs/promises';
import { diskFrom, diskFromSaved } from './disk.ts';
import { readJson, writeJson } from './json-file.ts';
import type { Listed } from './listed.ts';
import { Refusal } from './refusal.ts';

const folder = 'volumes';
const folderOf = (name: string) => `${folder}/${encodeURIComponent(name)}`;
const diskOf = (name: string) => `${folderOf(name)}/disk`;

interface StoredVolume {
  readonly version: 1;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** Volumes of the Docker API. Each one gets a disk when a node is created with it. The others only have labels. */
export class Volumes {
  readonly #all = new Map<string, StoredVolume>();

  /** @param usersOf names of the nodes that have a volume */
  constructor(private readonly usersOf: (volume: string) => readonly string[]) {}

  async open(): Promise<void> {
    await mkdir(folder, { recursive: true });
    for (const name of await readdir(folder)) {
      const stored = await readJson<StoredVolume>(`${folder}/${name}/volume.json`);
      if (stored !== null) this.#all.set(stored.name, stored);
    }
  }

  get count(): number {
    return this.#all.size;
  }

  async create(body: { readonly Name: string; readonly Labels?: Readonly<Record<string, string>> }): Promise<object> {
    const stored: StoredVolume = { version: 1, name: body.Name, labels: body.Labels ?? {} };
    if (!this.#all.has(stored.name)) {
      this.#all.set(stored.name, stored);
      await mkdir(folderOf(stored.name), { recursive: true });
      await writeJson(`${folderOf(stored.name)}/volume.json`, stored);
    }
    return this.get(stored.name);
  }

  get(name: string): Listed {
    const stored = this.#all.get(name);
    if (stored === undefined) throw new Refusal(404, `get ${name}: no such volume`);
    return { Name: name, Labels: stored.labels, Driver: 'disk' };
  }

  list(): readonly Listed[] {
    return [...this.#all.keys()].map((name) => this.get(name));
  }

  async remove(name: string): Promise<void> {
    this.get(name);
    const users = this.usersOf(name);
    if (users.length > 0) throw new Refusal(409, `volume is in use - [${users.join(', ')}]`);
    this.#all.delete(name);
    await rm(folderOf(name), { recursive: true, force: true });
  }

  /**
   * The folder of the disk. Creates it if the volume is new.
   * @param from an empty disk image, or the folder of a saved disk
   */
  async disk(name: string, from: { readonly empty: string } | { readonly saved: string }): Promise<string> {
    if (!this.#all.has(name)) await this.create({ Name: name });
    const disk = diskOf(name);
    const exists = await access(disk).then(
      () => true,
      () => false,
    );
    if (!exists) await ('saved' in from ? diskFromSaved(from.saved, disk) : diskFrom(from.empty, disk));
    return disk;
  }
}

export { diskOf as volumeDisk };
