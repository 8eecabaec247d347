import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { topLayerBytes } from './disk.ts';
import { readJson, removeUnfinished, writeJson } from './json-file.ts';
import type { Listed } from './listed.ts';
import { Refusal } from './refusal.ts';
import type { StoredNode } from './stored-node.ts';

const folder = 'saved';
const folderOf = (tag: string) => `${folder}/${encodeURIComponent(tag)}`;

export interface SavedNode {
  readonly version: 1;
  readonly id: string;
  /** E.g. `quorate-snapshot/lxd-1/node-1:before-upgrade`. */
  readonly tag: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly node: StoredNode;
}

/** The parts of a saved node, in its folder. */
export const savedFiles = {
  root: 'root',
  kit: 'kit',
  memory: 'memory',
  volume: (index: number) => `volume${index}`,
} as const;

/** Nodes saved by `POST /commit`. The API lists them as images. */
export class SavedNodes {
  readonly #all = new Map<string, SavedNode>();

  async open(): Promise<void> {
    await mkdir(folder, { recursive: true });
    for (const name of await readdir(folder)) {
      const saved = await readJson<SavedNode>(`${folder}/${name}/saved.json`);
      if (saved === null || name.endsWith('.next')) await removeUnfinished(`${folder}/${name}`);
      else this.#all.set(saved.tag, saved);
    }
  }

  get count(): number {
    return this.#all.size;
  }

  find(tag: string): { readonly saved: SavedNode; readonly folder: string } | null {
    const saved = this.#all.get(tag) ?? [...this.#all.values()].find(({ id }) => id === tag);
    return saved === undefined ? null : { saved, folder: folderOf(saved.tag) };
  }

  /** Saves a node. @param fill writes its disks and its memory to a folder */
  async save(
    { tag, labels, node }: Pick<SavedNode, 'tag' | 'labels' | 'node'>,
    fill: (folder: string) => Promise<void>,
  ): Promise<string> {
    const next = `${folderOf(tag)}.next`;
    await mkdir(next);
    try {
      await fill(next);
      const saved: SavedNode = { version: 1, id: `sha256:${randomUUID()}`, tag, labels, node };
      await writeJson(`${next}/saved.json`, saved);
      await rename(next, folderOf(tag));
      this.#all.set(tag, saved);
      return saved.id;
    } catch (error) {
      await rm(next, { recursive: true, force: true });
      throw error;
    }
  }

  list(): readonly Listed[] {
    return [...this.#all.values()].map(({ id, tag, labels }) => ({ Id: id, RepoTags: [tag], Labels: labels }));
  }

  get(tag: string): object {
    const { id, labels } = this.#need(tag).saved;
    return { Id: id, RepoTags: [tag], Config: { Labels: labels } };
  }

  /** The API reports the size of a saved node as that of its last layer. */
  async history(tag: string): Promise<readonly object[]> {
    const { folder: own, saved } = this.#need(tag);
    const disks = [savedFiles.root, ...saved.node.volumes.map((_, index) => savedFiles.volume(index))];
    const sizes = await Promise.all(disks.map((disk) => topLayerBytes(`${own}/${disk}`)));
    const memory = await stat(`${own}/${savedFiles.memory}`).catch(() => null);
    return [{ Size: sizes.reduce((sum, size) => sum + size, memory?.size ?? 0) }];
  }

  async remove(tag: string): Promise<void> {
    const { saved, folder: own } = this.#need(tag);
    this.#all.delete(saved.tag);
    await rm(own, { recursive: true });
  }

  #need(tag: string): { readonly saved: SavedNode; readonly folder: string } {
    const found = this.find(tag);
    if (found === null) throw new Refusal(404, `No such image: ${tag}`);
    return found;
  }
}
