import { LabError } from '../../../shared/errors.ts';
import type { FoundSnapshot, SnapshotId, SnapshotOperation } from '../found-resources.ts';
import { buildSnapshotLabels, labelKeys } from '../labels.ts';
import { getRecordVolumeName, getSavedVolumeName, getSnapshotMarkerName } from '../snapshot-names.ts';
import { createHostOfflineError } from './hosts.ts';
import type { ClusterImages } from './images.ts';
import type { IncusApi } from './api.ts';
import { getInstanceType } from './instance-body.ts';
import { findInstance, isMachineId, getInstanceName, readAddressesByNetwork } from './instance.ts';
import { getVolumeDeviceName } from './machines.ts';
import {
  createRecord,
  findRecord,
  nullIfNotFound,
  listRecords,
  removeRecord,
  updateRecordFacts,
  type IncusRecord,
} from './records.ts';
import { getSavedInstanceName } from './saved-instance.ts';
import type { ClusterVolumes } from './volumes.ts';

/**
 * How long saving a node's disk may take. The disk is copied in full if the storage pool does not support snapshots.
 */
const copyTimeoutMs = 600_000;

/**
 * Implements snapshots on Incus. Incus's own snapshots are not used, because they are removed with the node. Metadata
 * is stored in records, which are Incus profiles with key-value `facts`. A snapshot consists of:
 * - One record of kind `snapshot`, with Quorate's description of the snapshot.
 * - For each node: a copy of its instance, a copy of each volume, and a record of kind `saved`. The copies stay on the
 *   node's host, and the copied instance never runs.
 * - While the snapshot is being taken or restored, a record of kind `note`, which names that operation.
 *
 * Records are named like the volumes of Docker's snapshots, hence the functions `get…VolumeName`.
 */
export class ClusterSnapshots {
  constructor(
    private readonly api: IncusApi,
    private readonly volumes: ClusterVolumes,
    private readonly images: ClusterImages,
  ) {}

  /**
   * Begins a snapshot by creating its record.
   * @throws LabError 'engine/conflict' if the lab already has a snapshot with that name
   */
  async begin(snapshot: SnapshotId, description: string): Promise<void> {
    const facts = { text: description, createdAt: String(Date.now()) };
    await createRecord(this.api, {
      name: getRecordVolumeName(snapshot),
      kind: 'snapshot',
      facts,
      labels: buildSnapshotLabels(snapshot),
    });
  }

  replaceRecord(snapshot: SnapshotId, description: string): Promise<void> {
    return updateRecordFacts(this.api, getRecordVolumeName(snapshot), { text: description });
  }

  /** Incus can only copy a node as a whole, so it is saved while it is paused. */
  stage(): Promise<null> {
    return Promise.resolve(null);
  }

  /** Saves the volumes of a node, then its disk. */
  async save(id: string, snapshot: SnapshotId, signal: AbortSignal): Promise<void> {
    const nodeRecord = await findRecord(this.api, getInstanceName(id));
    if (nodeRecord === null) throw new LabError('engine/not-found', 'There is no such node.');
    const { host = '', image = '' } = nodeRecord.facts;
    const isVm = isMachineId(id);
    const nodeName = nodeRecord.labels[labelKeys.node] ?? '';
    const volumes = JSON.parse(nodeRecord.labels[labelKeys.volumes] ?? '[]') as readonly string[];
    for (const volume of volumes) {
      const labels = {
        ...buildSnapshotLabels(snapshot),
        [labelKeys.node]: nodeName,
        [labelKeys.originalVolume]: volume,
      };
      await this.volumes.copy(
        { from: volume, to: getSavedVolumeName(volume, snapshot), host, isBlockDevice: isVm },
        labels,
        signal,
      );
    }
    const savedName = getSavedVolumeName(nodeRecord.name, snapshot);
    const labels = { ...buildSnapshotLabels(snapshot), [labelKeys.node]: nodeName };
    // `of` is the id of the original node.
    await createRecord(this.api, { name: savedName, kind: 'saved', facts: { host, image, of: id }, labels });
    // The copy gets neither the node's networks nor its volumes: a device of the type `none` disables the inherited
    // device with that name.
    const volumeDeviceNames = isVm ? volumes.map((_name, index) => getVolumeDeviceName(index)) : volumes;
    const disabledDevices = [...Object.keys(readAddressesByNetwork(nodeRecord.labels)), ...volumeDeviceNames].map(
      (device) => [device, { type: 'none' }],
    );
    await this.api.runOperation({
      method: 'POST',
      path: '/instances',
      query: { target: host },
      purpose: `save the disk of ${nodeName}`,
      body: {
        name: getSavedInstanceName(savedName),
        type: getInstanceType(isVm),
        profiles: [savedName],
        devices: Object.fromEntries(disabledDevices),
        // Use minimal limits, because project quotas also count instances that never run.
        config: { 'limits.memory': '1MiB', ...(isVm ? {} : { 'limits.processes': '1' }) },
        source: { type: 'copy', source: nodeRecord.name, instance_only: true, allow_inconsistent: true },
      },
      timeout: copyTimeoutMs,
      signal,
    });
  }

  /** Lists the snapshots of one lab or all labs by grouping their records. */
  async list(lab?: string): Promise<readonly FoundSnapshot[]> {
    const snapshotRecords = (await listRecords(this.api)).filter(
      ({ labels }) =>
        labels[labelKeys.snapshotLab] !== undefined && (lab === undefined || labels[labelKeys.snapshotLab] === lab),
    );
    // The distinct snapshots. The key only serves to remove duplicates.
    const snapshotIds = new Map(
      snapshotRecords.map((record) => [JSON.stringify(readSnapshotId(record)), readSnapshotId(record)]),
    );
    return Promise.all(
      [...snapshotIds.values()].map(async (id): Promise<FoundSnapshot> => {
        const records = snapshotRecords.filter((record) => belongsToSnapshot(record, id));
        // A copied instance has its record as its profile, so a record that is in use proves that the copy exists.
        const savedNodeRecords = records.filter(({ kind, isUsedByInstance }) => kind === 'saved' && isUsedByInstance);
        const operation = records.find(({ kind }) => kind === 'note')?.facts['work'];
        const description = records.find(({ kind }) => kind === 'snapshot')?.facts['text'] ?? null;
        return {
          ...id,
          record: description,
          savedNodes: await Promise.all(
            savedNodeRecords.map(async (record) => ({
              node: record.labels[labelKeys.node] ?? '',
              bytes: await this.#measureBytes(record),
            })),
          ),
          operationInProgress: operation === 'take' || operation === 'restore' ? operation : null,
        };
      }),
    );
  }

  /** Removes a snapshot. Its own record goes last, so that an interrupted removal can be repeated. */
  async remove(snapshot: SnapshotId): Promise<void> {
    const records = (await listRecords(this.api)).filter((record) => belongsToSnapshot(record, snapshot));
    for (const record of records.filter(({ kind }) => kind === 'saved')) await this.#removeSavedNode(record);
    const volumes = (await this.volumes.list()).filter(
      ({ labels }) => labels[labelKeys.snapshotLab] === snapshot.lab && labels[labelKeys.snapshot] === snapshot.name,
    );
    for (const { name } of volumes) await this.volumes.remove(name);
    for (const { name } of records.filter(({ kind }) => kind !== 'saved')) await removeRecord(this.api, name);
  }

  /** Marks a lab as being saved or restored or, if `operation` is null, removes the mark. */
  async markOperation(snapshot: SnapshotId, operation: SnapshotOperation | null): Promise<void> {
    const name = getSnapshotMarkerName(snapshot.lab);
    await removeRecord(this.api, name);
    if (operation === null) return;
    const labels = { ...buildSnapshotLabels(snapshot), [labelKeys.lab]: snapshot.lab };
    await createRecord(this.api, { name, kind: 'note', facts: { work: operation }, labels });
  }

  async #removeSavedNode({ name, facts, labels, isUsedByInstance }: IncusRecord): Promise<void> {
    const instanceName = getSavedInstanceName(name);
    const purpose = `remove the saved disk of ${labels[labelKeys.node]}`;
    if (isUsedByInstance) {
      const instance = await findInstance(this.api, instanceName);
      // Incus reports this status for an instance whose host is offline.
      if (instance?.status === 'Error')
        throw createHostOfflineError(facts['host'] ?? '', `the saved disk of ${labels[labelKeys.node]}`);
      await nullIfNotFound(this.api.runOperation({ method: 'DELETE', path: `/instances/${instanceName}`, purpose }));
    }
    await removeRecord(this.api, name);
  }

  /**
   * Returns the disk usage of a saved node in bytes. Some storage pools do not report it. Such pools hold a full copy,
   * so the image's size is returned as a lower bound.
   */
  async #measureBytes({ name, facts }: IncusRecord): Promise<number> {
    const path = `/instances/${getSavedInstanceName(name)}/state`;
    const purpose = 'measure a saved disk';
    const state = await this.api
      .requestJson<{ readonly disk: Readonly<Record<string, { readonly usage: number }>> | null }>({
        method: 'GET',
        path,
        purpose,
      })
      .catch(() => null);
    const usage = state?.disk?.['root']?.usage ?? 0;
    if (usage > 0) return usage;
    const originalNodeId = facts['of'] ?? '';
    const image = await this.images.find(facts['image'] ?? '', isMachineId(originalNodeId)).catch(() => null);
    return image?.size ?? 0;
  }
}

const readSnapshotId = ({ labels }: IncusRecord): SnapshotId => ({
  lab: labels[labelKeys.snapshotLab] ?? '',
  name: labels[labelKeys.snapshot] ?? '',
});

function belongsToSnapshot(record: IncusRecord, { lab, name }: SnapshotId): boolean {
  const owner = readSnapshotId(record);
  return owner.lab === lab && owner.name === name;
}
