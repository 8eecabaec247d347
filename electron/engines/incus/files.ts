import { randomBytes } from 'node:crypto';
import { dirname } from 'node:path/posix';
import { LabError } from '../../../shared/errors.ts';
import { requireWholeFile, maxWholeFileBytes, type FileTail } from '../../lib/file-end.ts';
import type { ClusterImages } from './images.ts';
import { getImageAlias } from './images.ts';
import type { IncusApi, IncusApiRequest } from './api.ts';
import { getInstanceType } from './instance-body.ts';
import { findInstance, getInstancePath, isMachineId, type InstanceResponse } from './instance.ts';
import { buildMachineConfig, getMachineVolumePaths, retryWhileBooting } from './machines.ts';
import { readInstanceRecord } from './nodes.ts';
import { nullIfNotFound, isErrorWithCode } from './records.ts';

interface NewFile {
  readonly path: string;
  readonly content: string | Uint8Array;
  readonly mode: number;
}

const createMachineNotRunningError = () =>
  new LabError('node/not-running', 'Incus only reaches the files of a virtual machine while it runs.', {
    fix: 'Start or resume the node.',
  });

/**
 * Writes and reads files in Incus nodes through the file API of Incus. A node is a container or a "machine" (a virtual
 * machine). What is accessible depends on the node:
 * - A running node: everything.
 * - A stopped container: its root disk, and its volumes through a temporary reader instance.
 * - A stopped virtual machine: only its volumes, in the same way. The API reaches its root disk through the Incus
 *   agent, which runs inside it.
 */
export class IncusNodeFiles {
  constructor(
    private readonly api: IncusApi,
    private readonly images: ClusterImages,
  ) {}

  /**
   * Writes files owned by root, and creates missing folders.
   * @throws LabError 'input/invalid' for paths below `/run`
   */
  async write(nodeId: string, files: readonly NewFile[]): Promise<void> {
    // `/run` is a tmpfs, so a file that is written there before the node starts would be hidden.
    for (const { path } of files)
      if (!path.startsWith('/') || /^\/(var\/)?run\//.test(path))
        throw new LabError('input/invalid', `Files cannot be copied to ${path}.`, { field: 'path' });
    if (isMachineId(nodeId) && (await findInstance(this.api, nodeId))?.status !== 'Running')
      throw createMachineNotRunningError();
    for (const file of files) await retryWhileBooting(this.api, () => this.#write(nodeId, file));
  }

  /** Reads one file. Returns null if there is no regular file at that path. */
  read(nodeId: string, path: string): Promise<Uint8Array | null> {
    return this.#withReadableInstance(nodeId, path, (instancePath) => this.#read(instancePath, path));
  }

  /** Reads the last `maxBytes` of a file. Returns null if there is no regular file at that path. */
  readEnd(nodeId: string, path: string, maxBytes: number): Promise<FileTail | null> {
    return this.#withReadableInstance(nodeId, path, (instancePath) => this.#readEnd(instancePath, path, maxBytes));
  }

  /** Reads the regular files directly in a folder, keyed by name. Returns null if the path does not exist. */
  readFolder(nodeId: string, path: string): Promise<ReadonlyMap<string, Uint8Array> | null> {
    return this.#withReadableInstance(nodeId, path, async (instancePath) => {
      const names = await this.#listNames(instancePath, path);
      if (names === null) return null;
      const files = new Map<string, Uint8Array>();
      for (const name of names) {
        const content = await this.#read(instancePath, `${path}/${name}`);
        if (content !== null) files.set(name, content);
      }
      return files;
    });
  }

  /** Lists the names in a folder. Returns null if the path does not exist. */
  listFolder(nodeId: string, path: string): Promise<readonly string[] | null> {
    return this.#withReadableInstance(nodeId, path, (instancePath) => this.#listNames(instancePath, path));
  }

  async #listNames(instancePath: string, path: string): Promise<readonly string[] | null> {
    const names = await this.#requestPath(instancePath, path, (request) => this.api.requestFolderListing(request));
    // Undefined means that the path does not exist, and null that it exists but is not a folder.
    if (names === undefined) return null;
    if (names === null) throw new LabError('input/invalid', `${path} is not a folder.`, { field: 'path' });
    return names;
  }

  /**
   * Calls `read` with the API path of an instance through which `path` is accessible: the node itself, or a temporary
   * reader instance if the path is in a volume of a stopped node.
   */
  async #withReadableInstance<T>(nodeId: string, path: string, read: (instancePath: string) => Promise<T>): Promise<T> {
    const instance = await findInstance(this.api, nodeId);
    if (instance === null) throw new LabError('engine/not-found', 'There is no such node.');
    // The volumes of a container are devices with a path. Those of a virtual machine are listed separately.
    const mounts = Object.values(instance.expanded_devices ?? {}).flatMap((device) => device['path'] ?? []);
    const isInVolume = [...mounts, ...getMachineVolumePaths(instance)].some((mountPoint) =>
      path.startsWith(`${mountPoint}/`),
    );
    if (isInVolume && instance.status === 'Stopped') return this.#readInVolume(instance, isMachineId(nodeId), read);
    if (isMachineId(nodeId) && instance.status !== 'Running') throw createMachineNotRunningError();
    return read(getInstancePath(nodeId));
  }

  async #write(nodeId: string, { path, content, mode }: NewFile): Promise<void> {
    const send = async () => {
      // Remove the file first, because Incus keeps the mode of a file that it overwrites.
      await this.#remove(nodeId, path);
      await this.#createEntry(nodeId, path, 'file', mode, Buffer.from(content));
    };
    try {
      await send();
    } catch (error) {
      if (!(error instanceof LabError) || isErrorWithCode(error, 'engine/unreachable')) throw error;
      // The folder may be missing, so create it and try again.
      await this.#makeFolder(nodeId, dirname(path));
      await send();
    }
  }

  async #makeFolder(nodeId: string, path: string): Promise<void> {
    if (path === '/') return;
    await this.#makeFolder(nodeId, dirname(path));
    await this.#createEntry(nodeId, path, 'directory', 0o755);
  }

  /** Creates a file or a folder that is owned by root. */
  async #createEntry(
    nodeId: string,
    path: string,
    type: 'file' | 'directory',
    mode: number,
    content = Buffer.alloc(0),
  ): Promise<void> {
    const headers = {
      'x-incus-uid': '0',
      'x-incus-gid': '0',
      'x-incus-type': type,
      'x-incus-mode': mode.toString(8).padStart(4, '0'),
      'content-type': 'application/octet-stream',
      'content-length': String(content.length),
    };
    await this.api.requestJson({
      method: 'POST',
      path: `${getInstancePath(nodeId)}/files`,
      query: { path },
      purpose: 'write files into the node',
      upload: { content, headers },
    });
  }

  /** Removes a file if it exists, as the first part of writing it. */
  async #remove(nodeId: string, path: string): Promise<void> {
    await nullIfNotFound(
      this.api.requestJson({
        method: 'DELETE',
        path: `${getInstancePath(nodeId)}/files`,
        query: { path },
        purpose: 'write files into the node',
      }),
    ).catch((error: unknown) => {
      if (!/no such file|not exist/i.test(String(error))) throw error;
    });
  }

  async #read(instancePath: string, path: string): Promise<Uint8Array | null> {
    return requireWholeFile(await this.#readEnd(instancePath, path, maxWholeFileBytes), path);
  }

  async #readEnd(instancePath: string, path: string, maxBytes: number): Promise<FileTail | null> {
    return (
      (await this.#requestPath(instancePath, path, (request) => this.api.requestFileTail(request, maxBytes))) ?? null
    );
  }

  /** Requests a path from the file API. Returns undefined if the path does not exist. */
  async #requestPath<T>(
    instancePath: string,
    path: string,
    send: (request: IncusApiRequest) => Promise<T>,
  ): Promise<T | undefined> {
    const request = {
      method: 'GET',
      path: `${instancePath}/files`,
      query: { path },
      purpose: 'read a file of the node',
    } as const;
    try {
      return await retryWhileBooting(this.api, () => send(request));
    } catch (error) {
      if (isErrorWithCode(error, 'engine/not-found') || /no such file|not exist/i.test(String(error))) return undefined;
      throw error;
    }
  }

  /**
   * Reads from a volume of a stopped node. Incus does not mount the volumes of a stopped instance. So this starts the
   * reader, an idle temporary instance with the same volumes, and removes it afterwards.
   */
  async #readInVolume<T>(
    instance: InstanceResponse,
    isMachine: boolean,
    read: (instancePath: string) => Promise<T>,
  ): Promise<T> {
    const { api } = this;
    const imageTag = readInstanceRecord(instance)?.facts['image'] ?? '';
    // Throws if the cluster no longer has the node's image.
    await this.images.find(imageTag, isMachine);
    const name = `reader-${randomBytes(6).toString('hex')}`;
    const readerPath = `/instances/${name}`;
    const requestPurpose = 'read a volume of the node';
    const disks = Object.entries(instance.expanded_devices ?? {}).filter(([, { type }]) => type === 'disk');
    await api.runOperation({
      method: 'POST',
      path: '/instances',
      query: { target: instance.location },
      purpose: requestPurpose,
      timeout: 120_000,
      body: {
        name,
        type: getInstanceType(isMachine),
        profiles: [],
        ephemeral: true,
        devices: Object.fromEntries(disks),
        // `QUORATE_IDLE` keeps the reader from running the node's program, so minimal limits suffice.
        config: isMachine
          ? buildMachineConfig(/* memory in MiB */ 128, { QUORATE_IDLE: 'yes' }, getMachineVolumePaths(instance))
          : { 'environment.QUORATE_IDLE': 'yes', 'limits.memory': '64MiB', 'limits.processes': '20' },
        source: { type: 'image', alias: getImageAlias(imageTag, isMachine) },
      },
    });
    try {
      await api.runOperation({
        method: 'PUT',
        path: `${readerPath}/state`,
        body: { action: 'start' },
        purpose: requestPurpose,
      });
      return await read(readerPath);
    } finally {
      // The instance is ephemeral, so stopping it deletes it.
      const stopRequest = {
        method: 'PUT',
        path: `${readerPath}/state`,
        body: { action: 'stop', force: true },
        purpose: requestPurpose,
      } as const;
      await nullIfNotFound(api.runOperation(stopRequest));
    }
  }
}
