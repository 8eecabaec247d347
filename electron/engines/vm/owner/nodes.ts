import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { labelKeys } from '../../labels.ts';
import { createDiskFromImage, createDiskFromSaved, linkOrCopyFile, linkFolderFiles } from './disk.ts';
import { fileExists, readMachineJson, removeUnfinishedFolder, writeMachineJson } from './json-file.ts';
import { assertMachinesFitInMemory } from './memory-check.ts';
import { machineFiles } from './qemu-args.ts';
import { buildStoredNode, type ImageConfig, type NodeBody } from './node-body.ts';
import { MachineNode, type MachineNodeDependencies } from './node.ts';
import { OwnerApiError } from './api-error.ts';
import { savedFiles, type SavedNodes } from './saved-nodes.ts';
import { chooseMachineHardware, type StoredNode } from './stored-node.ts';
import type { MachineVolumes } from './volumes.ts';

const nodesFolder = 'nodes';

export interface MachineNodesDependencies extends MachineNodeDependencies {
  readonly volumes: MachineVolumes;
  readonly savedNodes: SavedNodes;
  /** The absolute path of the boot kit (kernel and agent) for new nodes. */
  readonly bootKitFolder: string;
  /** Returns the absolute path of the folder with an image's disk. */
  readonly getImageFolder: (tag: string) => string;
}

/**
 * The registry of all virtual machine nodes in the owner process, running or not. It creates and removes them, and
 * loads them from disk at startup. It serves Docker's API, so its errors and events call the nodes containers.
 */
export class MachineNodes {
  readonly #nodesById = new Map<string, MachineNode>();
  /** The nodes that are being created, by name. The value is null until the node's description is known. */
  readonly #beingCreated = new Map<string, StoredNode | null>();

  constructor(private readonly deps: MachineNodesDependencies) {}

  async loadFromDisk(): Promise<void> {
    await mkdir(nodesFolder, { recursive: true });
    for (const name of await readdir(nodesFolder)) {
      // A folder ending in `.next` was still being built when this process was killed.
      const stored = name.endsWith('.next')
        ? null
        : await readMachineJson<StoredNode>(`${nodesFolder}/${name}/node.json`);
      if (stored === null) await removeUnfinishedFolder(`${nodesFolder}/${name}`);
      else this.#nodesById.set(stored.id, new MachineNode(this.deps, stored));
    }
    await Promise.all([...this.#nodesById.values()].map((node) => node.reconnectMachine()));
  }

  get all(): readonly MachineNode[] {
    return [...this.#nodesById.values()];
  }

  /** Returns a node. @throws OwnerApiError 404 */
  require(idOrName: string): MachineNode {
    const node =
      this.#nodesById.get(idOrName) ?? this.all.find(({ storedDescription }) => storedDescription.name === idOrName);
    if (node === undefined) throw new OwnerApiError(404, `No such container: ${idOrName}`);
    return node;
  }

  /** Creates a node without starting it, and connects it to the networks in `body`. */
  async create(name: string, body: NodeBody): Promise<MachineNode> {
    const { events, networks } = this.deps;
    if (this.#beingCreated.has(name) || this.all.some(({ storedDescription }) => storedDescription.name === name))
      throw new OwnerApiError(409, `Conflict. The container name "/${name}" is already in use.`);
    const endpoints = Object.entries(body.NetworkingConfig?.EndpointsConfig ?? {});
    // Throws for an unknown network, before anything is created.
    for (const [network] of endpoints) networks.require(network);
    this.#beingCreated.set(name, null);
    try {
      const stored = await this.#createFolder(name, body);
      const node = new MachineNode(this.deps, stored);
      this.#nodesById.set(stored.id, node);
      for (const [network, { IPAMConfig }] of endpoints) await node.connect(network, IPAMConfig?.IPv4Address ?? '');
      events.send({ type: 'container', action: 'create', id: stored.id, attributes: { ...stored.labels, name } });
      return node;
    } finally {
      this.#beingCreated.delete(name);
    }
  }

  async remove(name: string): Promise<void> {
    const node = this.require(name);
    await node.remove();
    this.#nodesById.delete(node.id);
  }

  /** Lists the nodes of a lab that have never started, including those that are being created. */
  #listUnstarted(lab: string | undefined): readonly StoredNode[] {
    const neverStarted = this.all
      .filter(({ status }) => status === 'created')
      .map(({ storedDescription }) => storedDescription);
    const beingCreated = [...this.#beingCreated.values()].filter((stored) => stored !== null);
    return [...neverStarted, ...beingCreated].filter(({ labels }) => labels[labelKeys.lab] === lab);
  }

  /**
   * Creates the folder of a node, after checking that the node fits into memory, and returns the node's description.
   * `body.Image` names either an image, or a saved node (from a snapshot) to restore. The folder is built under a
   * temporary name, so it appears only when complete.
   */
  async #createFolder(name: string, body: NodeBody): Promise<StoredNode> {
    const { savedNodes, getImageFolder, getAccelerator } = this.deps;
    const restoreSource = savedNodes.find(body.Image);
    const imageFolder = getImageFolder(body.Image);
    const stored =
      restoreSource === null
        ? await this.#describeNewNode(name, body, imageFolder)
        : buildStoredNode(name, body, { savedNode: restoreSource.saved.node, labels: restoreSource.saved.labels });
    // Nodes that have not started use no memory yet. So all of them in this lab, including this one, must fit together.
    this.#beingCreated.set(name, stored);
    const unstartedLabNodes = this.#listUnstarted(stored.labels[labelKeys.lab]);
    await assertMachinesFitInMemory(unstartedLabNodes, this.all, await getAccelerator());
    const buildFolder = `${nodesFolder}/${stored.id}.next`;
    try {
      await mkdir(buildFolder, { mode: 0o700 });
      if (restoreSource === null) await this.#createFilesFromImage(stored, imageFolder, buildFolder);
      else await this.#createFilesFromSaved(stored, restoreSource.folder, buildFolder);
      await writeMachineJson(`${buildFolder}/node.json`, stored);
      await rename(buildFolder, `${nodesFolder}/${stored.id}`);
      return stored;
    } catch (error) {
      await rm(buildFolder, { recursive: true, force: true });
      throw error;
    }
  }

  /** Builds the description of a node that starts from an image. @throws OwnerApiError 404 */
  async #describeNewNode(name: string, body: NodeBody, imageFolder: string): Promise<StoredNode> {
    const { getAccelerator } = this.deps;
    const config = await readMachineJson<ImageConfig>(`${imageFolder}/config.json`);
    if (config === null) throw new OwnerApiError(404, `No such image: ${body.Image}`);
    return buildStoredNode(name, body, { config, hardware: await chooseMachineHardware(await getAccelerator()) });
  }

  /** Gives a new node the current boot kit, a root disk from the image, and empty disks for volumes that have none. */
  async #createFilesFromImage(stored: StoredNode, imageFolder: string, buildFolder: string): Promise<void> {
    const { volumes, bootKitFolder } = this.deps;
    await linkFolderFiles(bootKitFolder, `${buildFolder}/kit`);
    await createDiskFromImage(`${imageFolder}/disk.qcow2`, `${buildFolder}/root`);
    for (const volume of stored.volumes)
      await volumes.ensureDisk(volume.name, { emptyDiskFile: `${bootKitFolder}/empty.qcow2` });
  }

  /** Gives a restored node the boot kit, the disks and any memory that were saved with it. */
  async #createFilesFromSaved(stored: StoredNode, savedFolder: string, buildFolder: string): Promise<void> {
    const { volumes } = this.deps;
    await linkFolderFiles(`${savedFolder}/${savedFiles.kit}`, `${buildFolder}/kit`);
    await createDiskFromSaved(`${savedFolder}/${savedFiles.root}`, `${buildFolder}/root`);
    for (const [index, volume] of stored.volumes.entries())
      await volumes.ensureDisk(volume.name, { savedDiskFolder: `${savedFolder}/${savedFiles.volume(index)}` });
    const savedMemory = `${savedFolder}/${savedFiles.memory}`;
    if (await fileExists(savedMemory)) await linkOrCopyFile(savedMemory, `${buildFolder}/${machineFiles.savedMemory}`);
  }
}
