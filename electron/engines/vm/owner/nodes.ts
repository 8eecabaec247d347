import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { label } from '../../labels.ts';
import { diskFrom, diskFromSaved, share, shareFiles } from './disk.ts';
import { exists, readJson, removeUnfinished, writeJson } from './json-file.ts';
import { refuseTooLarge } from './memory-room.ts';
import { machineFiles } from './machine-words.ts';
import { newNode, type ImageConfig, type NodeBody } from './node-body.ts';
import { Node, type NodeDeps } from './node.ts';
import { Refusal } from './refusal.ts';
import { savedFiles, type SavedNodes } from './saved-nodes.ts';
import { newHardware, type StoredNode } from './stored-node.ts';
import type { Volumes } from './volumes.ts';

const folder = 'nodes';

export interface NodesDeps extends NodeDeps {
  readonly volumes: Volumes;
  readonly saved: SavedNodes;
  /** Absolute path of the kit for new nodes. */
  readonly kit: string;
  /** Absolute path of the folder with the disk of an image. */
  readonly imageFolder: (tag: string) => string;
}

/** All nodes, running or not. */
export class Nodes {
  readonly #all = new Map<string, Node>();
  /** Nodes that are being created, by name; null until their description is known. */
  readonly #coming = new Map<string, StoredNode | null>();

  constructor(private readonly deps: NodesDeps) {}

  async open(): Promise<void> {
    await mkdir(folder, { recursive: true });
    for (const name of await readdir(folder)) {
      const stored = name.endsWith('.next') ? null : await readJson<StoredNode>(`${folder}/${name}/node.json`);
      if (stored === null) await removeUnfinished(`${folder}/${name}`);
      else this.#all.set(stored.id, new Node(this.deps, stored));
    }
    await Promise.all([...this.#all.values()].map((node) => node.open()));
  }

  get all(): readonly Node[] {
    return [...this.#all.values()];
  }

  /** @param name id or name @throws Refusal 404 */
  need(name: string): Node {
    const found = this.#all.get(name) ?? this.all.find(({ stored }) => stored.name === name);
    if (found === undefined) throw new Refusal(404, `No such container: ${name}`);
    return found;
  }

  async create(name: string, body: NodeBody): Promise<Node> {
    const { events, networks } = this.deps;
    if (this.#coming.has(name) || this.all.some(({ stored }) => stored.name === name))
      throw new Refusal(409, `Conflict. The container name "/${name}" is already in use.`);
    const cables = Object.entries(body.NetworkingConfig?.EndpointsConfig ?? {});
    for (const [network] of cables) networks.need(network);
    this.#coming.set(name, null);
    try {
      const stored = await this.#make(name, body);
      const node = new Node(this.deps, stored);
      this.#all.set(stored.id, node);
      for (const [network, { IPAMConfig }] of cables) await node.connect(network, IPAMConfig?.IPv4Address ?? '');
      events.send({ type: 'container', action: 'create', id: stored.id, attributes: { ...stored.labels, name } });
      return node;
    } finally {
      this.#coming.delete(name);
    }
  }

  async remove(name: string): Promise<void> {
    const node = this.need(name);
    await node.remove();
    this.#all.delete(node.id);
  }

  /** Nodes of a lab that have never started, also those that are being created. */
  #waitingIn(lab: string | undefined): readonly StoredNode[] {
    const created = this.all.flatMap(({ status, stored }) => (status === 'created' ? stored : []));
    const coming = [...this.#coming.values()].filter((stored) => stored !== null);
    return [...created, ...coming].filter(({ labels }) => labels[label.lab] === lab);
  }

  /** Creates the folder of a node. It only appears when it is complete. */
  async #make(name: string, body: NodeBody): Promise<StoredNode> {
    const { volumes, saved, kit, imageFolder, accelerator } = this.deps;
    const from = saved.find(body.Image);
    const image = imageFolder(body.Image);
    const config = from === null ? await readJson<ImageConfig>(`${image}/config.json`) : null;
    if (from === null && config === null) throw new Refusal(404, `No such image: ${body.Image}`);
    const stored =
      from === null
        ? newNode(name, body, { config: config ?? {}, hardware: await newHardware(await accelerator()) })
        : newNode(name, body, { saved: from.saved.node, labels: from.saved.labels });
    this.#coming.set(name, stored);
    await refuseTooLarge(this.#waitingIn(stored.labels[label.lab]), this.all, await accelerator());
    const next = `${folder}/${stored.id}.next`;
    try {
      await mkdir(next, { mode: 0o700 });
      await shareFiles(from === null ? kit : `${from.folder}/${savedFiles.kit}`, `${next}/kit`);
      if (from === null) await diskFrom(`${image}/disk.qcow2`, `${next}/root`);
      else await diskFromSaved(`${from.folder}/${savedFiles.root}`, `${next}/root`);
      for (const [index, volume] of stored.volumes.entries())
        await volumes.disk(
          volume.name,
          from === null ? { empty: `${kit}/empty.qcow2` } : { saved: `${from.folder}/${savedFiles.volume(index)}` },
        );
      const memory = `${from?.folder}/${savedFiles.memory}`;
      if (from !== null && (await exists(memory))) await share(memory, `${next}/${machineFiles.memory}`);
      await writeJson(`${next}/node.json`, stored);
      await rename(next, `${folder}/${stored.id}`);
      return stored;
    } catch (error) {
      await rm(next, { recursive: true, force: true });
      throw error;
    }
  }
}
