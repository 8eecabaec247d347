import { LabError } from '../../../shared/errors.ts';
import type { NodeSpec } from '../specs.ts';
import { labelKeys } from '../labels.ts';
import { getSavedVolumeName } from '../snapshot-names.ts';
import { listHosts } from './hosts.ts';
import { getImageAlias, type ClusterImages } from './images.ts';
import type { IncusApi } from './api.ts';
import { buildInstanceBody, type NetworkAttachment } from './instance-body.ts';
import { generateNodeId } from './instance.ts';
import { listVmCapableHosts } from './machines.ts';
import {
  createRecord,
  findRecord,
  nullIfNotFound,
  isErrorWithCode,
  listRecords,
  removeRecord,
  type IncusRecord,
} from './records.ts';
import { getSavedInstanceName } from './saved-instance.ts';
import { chooseHost, type NodePlacement } from './spread.ts';
import type { ClusterVolumes } from './volumes.ts';

/** How long creating an instance may take. For the first node on a host, this includes copying the image there. */
const createTimeoutMs = 300_000;

/**
 * Creates nodes as Incus instances, spread across the cluster's hosts.
 * Each node also gets a *record*: an Incus profile that holds the node's `labels`, and `facts` such as its id and host.
 * The record is created first, and the instance then uses it as a profile (`isUsedByInstance`). Networks and the nodes
 * saved in snapshots have records too, of other kinds.
 * A new node is empty, or is restored from a snapshot (`spec.snapshot`), or *takes over* the volumes of the instance
 * that it replaces, with their data and some of their labels (`spec.takesOver`).
 */
export class IncusNodeCreator {
  /** The hosts chosen for nodes that are still being created, and may not have a record yet. */
  readonly #pendingPlacements = new Set<NodePlacement>();

  constructor(
    private readonly api: IncusApi,
    private readonly images: ClusterImages,
    private readonly volumes: ClusterVolumes,
  ) {}

  /**
   * Creates a node without starting it, and returns its id. The steps: choose a host, prepare the volumes there, create
   * the record, and create the instance from its image or from the disk saved in a snapshot. On failure, whatever was
   * created is removed.
   * @throws LabError 'engine/conflict' | 'image/unavailable' | 'engine/not-found'
   */
  async create(spec: NodeSpec, signal: AbortSignal): Promise<string> {
    const { api, volumes } = this;
    const [image, hosts, records, storagePool] = await Promise.all([
      this.#findImage(spec),
      listHosts(api),
      listRecords(api),
      volumes.getPool(),
    ]);
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    const networks = await this.#buildAttachments(spec, records);
    const snapshotRecord = spec.snapshot === undefined ? null : getSnapshotNodeRecord(records, spec, spec.snapshot);
    // A node must run where its data is: on the host of its saved disk, or on the host of the existing volumes that it
    // takes over.
    const pinnedHost = snapshotRecord?.facts['host'] ?? (await this.#findVolumeHost(spec));
    // Any other node goes to the host that best spreads the lab's nodes with the same role.
    const role = spec.labels[labelKeys.role] ?? 'node';
    const eligibleHosts = spec.vm
      ? await listVmCapableHosts(api, hosts)
      : hosts.filter(({ isOnline }) => isOnline).map(({ name }) => name);
    // There must be no await between choosing the host and reserving it, so that concurrent calls see each other's
    // choices.
    const host =
      pinnedHost ??
      chooseHost(eligibleHosts, [...listPlacements(records), ...this.#pendingPlacements], { lab: spec.lab, role });
    if (host === null) throw new LabError('engine/unreachable', 'No host of the Incus cluster responds.');
    const placement = { lab: spec.lab, role, host };
    this.#pendingPlacements.add(placement);
    let createdVolumes: readonly string[] = [];
    let wasRecordCreated = false;
    try {
      const preparedVolumes = await volumes.prepare(spec, host);
      createdVolumes = preparedVolumes.createdNames;
      if (spec.snapshot !== undefined) await this.#restoreVolumes(spec, spec.snapshot, host, signal);
      const id = generateNodeId(spec);
      await this.#createNodeRecord(spec, { id, host }, preparedVolumes.inheritedLabels, records);
      wasRecordCreated = true;
      await api.runOperation({
        method: 'POST',
        path: '/instances',
        query: { target: host },
        purpose: `create the node ${spec.name}`,
        body: {
          ...buildInstanceBody(spec, networks, storagePool, image?.environment ?? {}),
          source: getInstanceSource(spec, snapshotRecord),
        },
        timeout: createTimeoutMs,
        signal,
      });
      return id;
    } catch (error) {
      if (wasRecordCreated) await this.#removePartialNode(spec.name).catch(() => undefined);
      for (const name of createdVolumes) await volumes.remove(name).catch(() => undefined);
      throw error;
    } finally {
      this.#pendingPlacements.delete(placement);
    }
  }

  /** Finds the node's image. A restored node needs only its saved disk, so for it a missing image yields null. */
  #findImage(spec: NodeSpec) {
    return this.images.find(spec.image, spec.vm).catch((error: unknown) => {
      if (spec.snapshot !== undefined && isErrorWithCode(error, 'image/unavailable')) return null;
      throw error;
    });
  }

  /** Describes how the node attaches to each of its networks. A virtual machine also needs the MTU of the bridge. */
  #buildAttachments(
    { networks, vm }: NodeSpec,
    records: readonly IncusRecord[],
  ): Promise<readonly NetworkAttachment[]> {
    const attachments = networks.map(async ({ name, address }) => {
      const network = { ...getNetworkFromRecords(records, name), address };
      if (vm !== true) return network;
      const path = `/networks/${encodeURIComponent(network.bridge)}/state`;
      const { mtu } = await this.api.requestJson<{ readonly mtu: number }>({
        method: 'GET',
        path,
        purpose: `read the MTU of ${name}`,
      });
      return { ...network, mtu };
    });
    return Promise.all(attachments);
  }

  /** Returns the host that stores the volumes which a node takes over, or null if it takes over none. */
  async #findVolumeHost({ takesOver, volumes = [] }: NodeSpec): Promise<string | null> {
    if (takesOver !== true || volumes.length === 0) return null;
    const existingVolumes = await this.volumes.list();
    return existingVolumes.find(({ name }) => volumes.some((volume) => volume.name === name))?.location ?? null;
  }

  /** Copies the node's volumes from a snapshot, on the given host. */
  async #restoreVolumes(spec: NodeSpec, snapshotName: string, host: string, signal: AbortSignal): Promise<void> {
    const labels = { ...spec.labels, [labelKeys.lab]: spec.lab, [labelKeys.node]: spec.node };
    for (const volume of spec.volumes ?? []) {
      const savedVolumeName = getSavedVolumeName(volume.name, { lab: spec.lab, name: snapshotName });
      await this.volumes.copy(
        { from: savedVolumeName, to: volume.name, host, isBlockDevice: spec.vm === true },
        labels,
        signal,
      );
    }
  }

  /** Creates the node's record, replacing a leftover one. */
  async #createNodeRecord(
    spec: NodeSpec,
    { id, host }: { readonly id: string; readonly host: string },
    inheritedLabels: Readonly<Record<string, string>>,
    records: readonly IncusRecord[],
  ): Promise<void> {
    const addresses = Object.fromEntries(spec.networks.map(({ name, address }) => [name, address]));
    const { volumes, image, memoryMiB } = spec;
    const record = {
      name: spec.name,
      kind: 'node' as const,
      facts: { id, host, image, memoryMiB: String(memoryMiB), createdAt: String(Date.now()) },
      labels: {
        [labelKeys.lab]: spec.lab,
        [labelKeys.node]: spec.node,
        [labelKeys.addresses]: JSON.stringify(addresses),
        ...(volumes === undefined ? {} : { [labelKeys.volumes]: JSON.stringify(volumes.map(({ name }) => name)) }),
        ...spec.labels,
        ...inheritedLabels,
      },
    };
    const isLeftover = records.some(
      ({ name, kind, isUsedByInstance }) => name === spec.name && kind === 'node' && !isUsedByInstance,
    );
    // A record that no instance uses is left over from a process that was killed before it created the instance.
    if (isLeftover) await removeRecord(this.api, spec.name);
    await createRecord(this.api, record);
  }

  /**
   * Removes the instance and the record left by a failed or cancelled creation. If no instance uses the record, an
   * instance with this name belongs to somebody else, and is left alone.
   */
  async #removePartialNode(name: string): Promise<void> {
    const path = `/instances/${encodeURIComponent(name)}`;
    const hasOwnInstance = (await findRecord(this.api, name))?.isUsedByInstance === true;
    if (hasOwnInstance)
      await nullIfNotFound(this.api.runOperation({ method: 'DELETE', path, purpose: `remove the node ${name}` }));
    await removeRecord(this.api, name);
  }
}

/** Returns the bridge and prefix length of a lab network, from its record. @throws LabError 'engine/not-found' */
export function getNetworkFromRecords(
  records: readonly IncusRecord[],
  name: string,
): { readonly name: string; readonly bridge: string; readonly prefixLength: string } {
  const facts = records.find((record) => record.kind === 'network' && record.name === name)?.facts;
  if (facts === undefined) throw new LabError('engine/not-found', `There is no network ${name}.`);
  return { name, bridge: facts['bridge'] ?? '', prefixLength: (facts['subnet'] ?? '').replace(/^.*\//, '') };
}

/**
 * Returns the record that a snapshot has stored for this node.
 * @throws LabError 'engine/not-found' if the snapshot does not have this node
 */
function getSnapshotNodeRecord(
  records: readonly IncusRecord[],
  { lab, node }: NodeSpec,
  snapshotName: string,
): IncusRecord {
  const snapshotRecord = records.find(
    ({ kind, labels }) =>
      kind === 'saved' &&
      labels[labelKeys.snapshotLab] === lab &&
      labels[labelKeys.snapshot] === snapshotName &&
      labels[labelKeys.node] === node,
  );
  if (snapshotRecord !== undefined) return snapshotRecord;
  throw new LabError('engine/not-found', `The snapshot ${snapshotName} of ${lab} does not have ${node}.`);
}

/** Returns what Incus creates the instance from: the image, or the instance that a snapshot has saved. */
function getInstanceSource({ image, vm }: NodeSpec, snapshotRecord: IncusRecord | null): object {
  return snapshotRecord === null
    ? { type: 'image', alias: getImageAlias(image, vm) }
    : { type: 'copy', source: getSavedInstanceName(snapshotRecord.name), instance_only: true };
}

/** Lists on which hosts the existing nodes of all labs are. */
function listPlacements(records: readonly IncusRecord[]): readonly NodePlacement[] {
  return records
    .filter(({ kind, isUsedByInstance }) => kind === 'node' && isUsedByInstance)
    .map(({ labels, facts }) => ({
      lab: labels[labelKeys.lab] ?? '',
      role: labels[labelKeys.role] ?? 'node',
      host: facts['host'] ?? '',
    }));
}
