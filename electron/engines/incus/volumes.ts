import { LabError } from '../../../shared/errors.ts';
import type { NodeSpec } from '../specs.ts';
import { label } from '../labels.ts';
import type { IncusApi } from './api.ts';
import { ignoreMissing } from './records.ts';

/** Milliseconds to copy the data of one node. */
const copyTimeout = 600_000;

/** Part of `StorageVolume` of Incus (shared/api/storage_pool_volume.go). */
export interface VolumeAnswer {
  readonly name: string;
  readonly config: Readonly<Record<string, string>>;
  /** The host that has it. */
  readonly location: string;
}

const labelPrefix = 'user.quorate-label.';

/** The volumes of a project in one storage pool. Each is on one host. */
export class ClusterVolumes {
  #pool: Promise<string> | null = null;

  constructor(private readonly api: IncusApi) {}

  /**
   * The pool for disks and volumes: that of the project's default profile. Users of a project cannot list the pools.
   */
  pool(): Promise<string> {
    this.#pool ??= this.#findPool().catch((error: unknown) => {
      this.#pool = null;
      throw error;
    });
    return this.#pool;
  }

  async #findPool(): Promise<string> {
    const { project } = this.api;
    const { devices } = await this.api.json<{
      readonly devices: Readonly<Record<string, Readonly<Record<string, string>>>>;
    }>({ method: 'GET', path: '/profiles/default', what: 'find the storage pool' });
    const pool = Object.values(devices).find(({ path }) => path === '/')?.['pool'];
    if (pool !== undefined) return pool;
    throw new LabError('engine/refused', `The default profile of the project ${project} has no disk.`, {
      fix: `Ask the admin to run: incus profile device add default root disk path=/ pool=POOL --project ${project}`,
    });
  }

  /** Volumes that Quorate made. */
  async list(): Promise<readonly (VolumeAnswer & { readonly labels: Readonly<Record<string, string>> })[]> {
    const path = `${await this.#path()}`;
    const found = await this.api.json<readonly VolumeAnswer[]>({
      method: 'GET',
      path,
      query: { recursion: 1 },
      what: 'list volumes',
    });
    return found
      .map((volume) => {
        const own = Object.entries(volume.config).filter(([key]) => key.startsWith(labelPrefix));
        const labels = Object.fromEntries(own.map(([key, value]) => [key.slice(labelPrefix.length), value]));
        return { ...volume, labels };
      })
      .filter(({ labels }) => Object.keys(labels).length > 0);
  }

  async create(name: string, host: string, labels: Readonly<Record<string, string>>, isDisk: boolean): Promise<void> {
    await this.api.operation({
      method: 'POST',
      path: await this.#path(),
      query: { target: host },
      what: `create the volume ${name}`,
      body: volumeBody(name, labels, isDisk),
    });
  }

  /** Copies a volume on the same host. */
  async copy(
    copy: { readonly from: string; readonly to: string; readonly host: string; readonly isDisk: boolean },
    labels: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<void> {
    const { from, to, host, isDisk } = copy;
    const source = { type: 'copy', name: from, pool: await this.pool(), volume_only: true, location: host };
    await this.api.operation({
      method: 'POST',
      path: await this.#path(),
      query: { target: host },
      what: `copy the volume ${from}`,
      body: { ...volumeBody(to, labels, isDisk), source },
      timeout: copyTimeout,
      signal,
    });
  }

  /** Succeeds if there is no such volume. */
  async remove(name: string): Promise<void> {
    const found = (await this.list()).find((volume) => volume.name === name);
    if (found === undefined) return;
    const path = `${await this.#path()}/${encodeURIComponent(name)}`;
    await ignoreMissing(
      this.api.operation({
        method: 'DELETE',
        path,
        query: { target: found.location },
        what: `remove the volume ${name}`,
      }),
    );
  }

  /**
   * Prepares the volumes of a new node. Existing ones are reused or recreated, depending on `spec.takesOver`.
   * @returns names of the volumes that were created, and labels of reused volumes that the new instance needs
   * @throws LabError 'engine/conflict' if a volume with that name belongs to another node
   */
  async prepare(
    spec: NodeSpec,
    host: string,
  ): Promise<{ readonly made: readonly string[]; readonly labels: Readonly<Record<string, string>> }> {
    const wanted = spec.volumes ?? [];
    const found = wanted.length === 0 ? [] : await this.list();
    const made: string[] = [];
    let inherited = {};
    for (const { name } of wanted) {
      const old = found.find((volume) => volume.name === name);
      if (old !== undefined && (old.labels[label.lab] !== spec.lab || old.labels[label.node] !== spec.node))
        throw new LabError(
          'engine/conflict',
          `A volume named ${name} already exists and does not belong to ${spec.name}.`,
        );
      if (old !== undefined && spec.takesOver === true) {
        const added = old.labels[label.added];
        if (added !== undefined) inherited = { [label.added]: added };
        continue;
      }
      if (old !== undefined) await this.remove(name);
      // A restored volume is created as a copy of the saved one.
      if (spec.snapshot === undefined)
        await this.create(
          name,
          host,
          { ...spec.labels, [label.lab]: spec.lab, [label.node]: spec.node },
          spec.vm === true,
        );
      made.push(name);
    }
    return { made, labels: inherited };
  }

  async #path(): Promise<string> {
    return `/storage-pools/${encodeURIComponent(await this.pool())}/volumes/custom`;
  }
}

/** @param isDisk for a virtual machine. A second one reads it while the first is stopped, see `files.ts` */
function volumeBody(name: string, labels: Readonly<Record<string, string>>, isDisk: boolean): object {
  const config = Object.fromEntries(Object.entries(labels).map(([key, value]) => [labelPrefix + key, value]));
  return isDisk
    ? { name, type: 'custom', content_type: 'block', config: { ...config, 'security.shared': 'true' } }
    : { name, type: 'custom', content_type: 'filesystem', config };
}
