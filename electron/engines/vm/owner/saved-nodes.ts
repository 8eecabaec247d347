import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { measureTopLayer } from './disk.ts';
import { readMachineJson, removeUnfinishedFolder, writeMachineJson } from './json-file.ts';
import type { DockerListEntry } from './list-entry.ts';
import { OwnerApiError } from './api-error.ts';
import type { StoredNode } from './stored-node.ts';

const folder = 'saved';
const getFolder = (tag: string) => `${folder}/${encodeURIComponent(tag)}`;

/** The metadata of a virtual machine's snapshot, stored as `saved.json` in its folder. */
export interface SavedNode {
  readonly version: 1;
  readonly id: string;
  /** E.g. `quorate-snapshot/lxd-1/node-1:before-upgrade`. */
  readonly tag: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly node: StoredNode;
}

/** The names of the parts of a saved node in its folder. */
export const savedFiles = {
  root: 'root',
  kit: 'kit',
  memory: 'memory',
  volume: (index: number) => `volume${index}`,
} as const;

/** Stores the snapshots of virtual machines that `POST /commit` creates. The Docker API lists them as images. */
export class SavedNodes {
  readonly #byTag = new Map<string, SavedNode>();

  /** Loads the saved nodes at startup. A folder ending in `.next` is from an interrupted save, and is removed. */
  async open(): Promise<void> {
    await mkdir(folder, { recursive: true });
    for (const name of await readdir(folder)) {
      const saved = await readMachineJson<SavedNode>(`${folder}/${name}/saved.json`);
      if (saved === null || name.endsWith('.next')) await removeUnfinishedFolder(`${folder}/${name}`);
      else this.#byTag.set(saved.tag, saved);
    }
  }

  get count(): number {
    return this.#byTag.size;
  }

  /** Returns a saved node with its folder, or null. @param tag its tag or its id */
  find(tag: string): { readonly saved: SavedNode; readonly folder: string } | null {
    const saved = this.#byTag.get(tag) ?? [...this.#byTag.values()].find(({ id }) => id === tag);
    return saved === undefined ? null : { saved, folder: getFolder(saved.tag) };
  }

  /** Saves a node, and returns the id of the image. @param fill writes the node's disks and memory into a folder */
  async save(
    { tag, labels, node }: Pick<SavedNode, 'tag' | 'labels' | 'node'>,
    fill: (folder: string) => Promise<void>,
  ): Promise<string> {
    const temporaryFolder = `${getFolder(tag)}.next`;
    await mkdir(temporaryFolder);
    try {
      await fill(temporaryFolder);
      const saved: SavedNode = { version: 1, id: `sha256:${randomUUID()}`, tag, labels, node };
      await writeMachineJson(`${temporaryFolder}/saved.json`, saved);
      await rename(temporaryFolder, getFolder(tag));
      this.#byTag.set(tag, saved);
      return saved.id;
    } catch (error) {
      await rm(temporaryFolder, { recursive: true, force: true });
      throw error;
    }
  }

  list(): readonly DockerListEntry[] {
    return [...this.#byTag.values()].map(({ id, tag, labels }) => ({ Id: id, RepoTags: [tag], Labels: labels }));
  }

  get(tag: string): object {
    const { id, labels } = this.#require(tag).saved;
    return { Id: id, RepoTags: [tag], Config: { Labels: labels } };
  }

  /**
   * Returns an image history with one layer, whose size is that of the top disk layers plus the memory. The client
   * reads a snapshot's size from it.
   */
  async history(tag: string): Promise<readonly object[]> {
    const { folder: savedFolder, saved } = this.#require(tag);
    const disks = [savedFiles.root, ...saved.node.volumes.map((_, index) => savedFiles.volume(index))];
    const sizes = await Promise.all(disks.map((disk) => measureTopLayer(`${savedFolder}/${disk}`)));
    const memory = await stat(`${savedFolder}/${savedFiles.memory}`).catch(() => null);
    return [{ Size: sizes.reduce((sum, size) => sum + size, memory?.size ?? 0) }];
  }

  async remove(tag: string): Promise<void> {
    const { saved, folder: savedFolder } = this.#require(tag);
    this.#byTag.delete(saved.tag);
    await rm(savedFolder, { recursive: true });
  }

  #require(tag: string): { readonly saved: SavedNode; readonly folder: string } {
    const found = this.find(tag);
    if (found === null) throw new OwnerApiError(404, `No such image: ${tag}`);
    return found;
  }
}
