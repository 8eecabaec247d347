import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { measureTopLayer } from './disk.ts';
import { readMachineJson, removeUnfinishedFolder, writeMachineJson } from './json-file.ts';
import type { DockerListEntry } from './list-entry.ts';
import { OwnerApiError } from './api-error.ts';
import type { StoredNode } from './stored-node.ts';

const rootFolder = 'saved';
const getFolder = (tag: string) => `${rootFolder}/${encodeURIComponent(tag)}`;

/** The metadata of a virtual machine's snapshot, stored as `saved.json` in its folder. */
export interface SavedNode {
  readonly version: 1;
  readonly id: string;
  /** E.g. `quorate-snapshot/lxd-1/node-1:before-upgrade`. */
  readonly tag: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly node: StoredNode;
}

/**
 * The names of the parts of a saved node in its folder: the root disk, the boot kit (kernel and agent), the memory and
 * the volumes.
 */
export const savedFiles = {
  root: 'root',
  kit: 'kit',
  memory: 'memory',
  volume: (index: number) => `volume${index}`,
} as const;

/**
 * Stores the snapshots of virtual machines. The owner process presents them as images in its Docker API, where
 * `POST /commit` creates one.
 */
export class SavedNodes {
  readonly #byTag = new Map<string, SavedNode>();

  /** Loads the saved nodes at startup. A folder ending in `.next` is from an interrupted save, and is removed. */
  async load(): Promise<void> {
    await mkdir(rootFolder, { recursive: true });
    for (const name of await readdir(rootFolder)) {
      const saved = await readMachineJson<SavedNode>(`${rootFolder}/${name}/saved.json`);
      if (saved === null || name.endsWith('.next')) await removeUnfinishedFolder(`${rootFolder}/${name}`);
      else this.#byTag.set(saved.tag, saved);
    }
  }

  get count(): number {
    return this.#byTag.size;
  }

  /** Returns a saved node with its folder, or null. */
  find(tagOrId: string): { readonly saved: SavedNode; readonly folder: string } | null {
    const saved = this.#byTag.get(tagOrId) ?? [...this.#byTag.values()].find(({ id }) => id === tagOrId);
    return saved === undefined ? null : { saved, folder: getFolder(saved.tag) };
  }

  /**
   * Saves a node, and returns the id of the image.
   * @param writeFiles writes the node's disks and memory into a folder
   */
  async save(
    { tag, labels, node }: Pick<SavedNode, 'tag' | 'labels' | 'node'>,
    writeFiles: (folder: string) => Promise<void>,
  ): Promise<string> {
    const temporaryFolder = `${getFolder(tag)}.next`;
    await mkdir(temporaryFolder);
    try {
      await writeFiles(temporaryFolder);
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

  listImages(): readonly DockerListEntry[] {
    return [...this.#byTag.values()].map(({ id, tag, labels }) => ({ Id: id, RepoTags: [tag], Labels: labels }));
  }

  /** Returns the response to Docker's image inspect request. */
  inspectImage(tag: string): object {
    const { id, labels } = this.#require(tag).saved;
    return { Id: id, RepoTags: [tag], Config: { Labels: labels } };
  }

  /**
   * Returns the response to Docker's image history request, from which Quorate reads a snapshot's size. It has one
   * entry, whose size is that of the memory plus the topmost layer of each disk.
   */
  async getImageHistory(tag: string): Promise<readonly object[]> {
    const { folder: savedFolder, saved } = this.#require(tag);
    const disks = [savedFiles.root, ...saved.node.volumes.map((_, index) => savedFiles.volume(index))];
    const sizes = await Promise.all(disks.map((disk) => measureTopLayer(`${savedFolder}/${disk}`)));
    const memoryFile = await stat(`${savedFolder}/${savedFiles.memory}`).catch(() => null);
    return [{ Size: sizes.reduce((sum, size) => sum + size, memoryFile?.size ?? 0) }];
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
