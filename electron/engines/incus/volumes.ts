import { LabError } from '../../../shared/errors.ts';
import type { NodeSpec } from '../specs.ts';
import { labelKeys } from '../labels.ts';
import type { IncusApi } from './api.ts';
import { nullIfNotFound } from './records.ts';

/** How long copying the data of one node may take. */
const copyTimeoutMs = 600_000;

/** Part of `StorageVolume` of Incus (shared/api/storage_pool_volume.go). */
export interface VolumeResponse {
  readonly name: string;
  readonly config: Readonly<Record<string, string>>;
  /** The host that stores the volume. */
  readonly location: string;
}

const labelPrefix = 'user.quorate-label.';

/**
 * Manages the custom volumes of an Incus project, all in one storage pool. Each volume is stored on one host. A
 * container's volume is a file system, and a virtual machine's is a block device.
 */
export class ClusterVolumes {
  #pool: Promise<string> | null = null;

  constructor(private readonly api: IncusApi) {}

  /**
   * Returns the storage pool for disks and volumes. It is read from the project's default profile, because users of a
   * project cannot list the pools.
   */
  getPool(): Promise<string> {
    this.#pool ??= this.#findPool().catch((error: unknown) => {
      this.#pool = null;
      throw error;
    });
    return this.#pool;
  }

  async #findPool(): Promise<string> {
    const { project } = this.api;
    const { devices } = await this.api.requestJson<{
      readonly devices: Readonly<Record<string, Readonly<Record<string, string>>>>;
    }>({ method: 'GET', path: '/profiles/default', purpose: 'find the storage pool' });
    const pool = Object.values(devices).find(({ path }) => path === '/')?.['pool'];
    if (pool !== undefined) return pool;
    throw new LabError('engine/refused', `The default profile of the project ${project} has no disk.`, {
      fix: `Ask the admin to run: incus profile device add default root disk path=/ pool=POOL --project ${project}`,
    });
  }

  /** Lists the volumes that Quorate created, with their labels. */
  async list(): Promise<readonly (VolumeResponse & { readonly labels: Readonly<Record<string, string>> })[]> {
    const path = `${await this.#getVolumesPath()}`;
    const volumes = await this.api.requestJson<readonly VolumeResponse[]>({
      method: 'GET',
      path,
      query: { recursion: 1 },
      purpose: 'list volumes',
    });
    return volumes
      .map((volume) => {
        const labelEntries = Object.entries(volume.config).filter(([key]) => key.startsWith(labelPrefix));
        const labels = Object.fromEntries(labelEntries.map(([key, value]) => [key.slice(labelPrefix.length), value]));
        return { ...volume, labels };
      })
      .filter(({ labels }) => Object.keys(labels).length > 0);
  }

  async create(
    name: string,
    host: string,
    labels: Readonly<Record<string, string>>,
    isBlockDevice: boolean,
  ): Promise<void> {
    await this.api.runOperation({
      method: 'POST',
      path: await this.#getVolumesPath(),
      query: { target: host },
      purpose: `create the volume ${name}`,
      body: buildVolumeBody(name, labels, isBlockDevice),
    });
  }

  /** Copies a volume on the same host. */
  async copy(
    request: { readonly from: string; readonly to: string; readonly host: string; readonly isBlockDevice: boolean },
    labels: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<void> {
    const { from, to, host, isBlockDevice } = request;
    const source = { type: 'copy', name: from, pool: await this.getPool(), volume_only: true, location: host };
    await this.api.runOperation({
      method: 'POST',
      path: await this.#getVolumesPath(),
      query: { target: host },
      purpose: `copy the volume ${from}`,
      body: { ...buildVolumeBody(to, labels, isBlockDevice), source },
      timeout: copyTimeoutMs,
      signal,
    });
  }

  /** Removes a volume. Succeeds if there is no such volume. */
  async remove(name: string): Promise<void> {
    const existingVolume = (await this.list()).find((volume) => volume.name === name);
    if (existingVolume === undefined) return;
    const path = `${await this.#getVolumesPath()}/${encodeURIComponent(name)}`;
    await nullIfNotFound(
      this.api.runOperation({
        method: 'DELETE',
        path,
        query: { target: existingVolume.location },
        purpose: `remove the volume ${name}`,
      }),
    );
  }

  /**
   * Prepares the volumes of a new node. A volume that already exists is reused if the node replaces its previous
   * instance, and recreated otherwise.
   * @returns the names of the new volumes, and the labels that the new instance inherits from reused volumes
   * @throws LabError 'engine/conflict' if a volume with that name belongs to another node
   */
  async prepare(
    spec: NodeSpec,
    host: string,
  ): Promise<{ readonly createdNames: readonly string[]; readonly inheritedLabels: Readonly<Record<string, string>> }> {
    const volumeSpecs = spec.volumes ?? [];
    const existingVolumes = volumeSpecs.length === 0 ? [] : await this.list();
    const createdNames: string[] = [];
    let inheritedLabels = {};
    for (const { name } of volumeSpecs) {
      const existingVolume = existingVolumes.find((volume) => volume.name === name);
      const belongsToOtherNode =
        existingVolume !== undefined &&
        (existingVolume.labels[labelKeys.lab] !== spec.lab || existingVolume.labels[labelKeys.node] !== spec.node);
      if (belongsToOtherNode)
        throw new LabError(
          'engine/conflict',
          `A volume named ${name} already exists and does not belong to ${spec.name}.`,
        );
      const replacesPreviousInstance = spec.takesOver === true;
      if (existingVolume !== undefined && replacesPreviousInstance) {
        // This label marks a node that joined after the deploy.
        const addedLabel = existingVolume.labels[labelKeys.isAddedLater];
        if (addedLabel !== undefined) inheritedLabels = { [labelKeys.isAddedLater]: addedLabel };
        continue;
      }
      if (existingVolume !== undefined) await this.remove(name);
      // When restoring a snapshot, the caller creates the volume as a copy of the saved one.
      if (spec.snapshot === undefined)
        await this.create(
          name,
          host,
          { ...spec.labels, [labelKeys.lab]: spec.lab, [labelKeys.node]: spec.node },
          /* isBlockDevice */ spec.vm === true,
        );
      createdNames.push(name);
    }
    return { createdNames, inheritedLabels };
  }

  async #getVolumesPath(): Promise<string> {
    return `/storage-pools/${encodeURIComponent(await this.getPool())}/volumes/custom`;
  }
}

/**
 * Builds the request body for a volume. A block device is marked as shared, so that a second virtual machine can read
 * it while the first is stopped.
 */
function buildVolumeBody(name: string, labels: Readonly<Record<string, string>>, isBlockDevice: boolean): object {
  const config = Object.fromEntries(Object.entries(labels).map(([key, value]) => [labelPrefix + key, value]));
  return isBlockDevice
    ? { name, type: 'custom', content_type: 'block', config: { ...config, 'security.shared': 'true' } }
    : { name, type: 'custom', content_type: 'filesystem', config };
}
