import { LabError } from '../../../shared/errors.ts';
import type { NodeSpec } from '../specs.ts';
import { label } from '../labels.ts';
import { savedVolume } from '../snapshot-names.ts';
import { listHosts } from './hosts.ts';
import { aliasOf, type ClusterImages } from './images.ts';
import type { IncusApi } from './api.ts';
import { instanceBody, type Attachment } from './instance-body.ts';
import { newId } from './instance.ts';
import { hostsForMachines } from './machines.ts';
import {
  createRecord,
  findRecord,
  ignoreMissing,
  isCode,
  listRecords,
  removeRecord,
  type ObjectRecord,
} from './records.ts';
import { savedInstance } from './saved-instance.ts';
import { chooseHost, type Placed } from './spread.ts';
import type { ClusterVolumes } from './volumes.ts';

/** Milliseconds. The first node on a host also copies the image there. */
const createTimeout = 300_000;

/** Creates nodes, spread over the hosts. */
export class NodeMaker {
  /** Nodes that are being created and may not have a record yet. */
  readonly #placing = new Set<Placed>();

  constructor(
    private readonly api: IncusApi,
    private readonly images: ClusterImages,
    private readonly volumes: ClusterVolumes,
  ) {}

  /**
   * Returns the id of the new node, which does not run.
   * @throws LabError 'engine/conflict' | 'image/unavailable' | 'engine/not-found'
   */
  async create(spec: NodeSpec, signal: AbortSignal): Promise<string> {
    const { api, volumes } = this;
    const [image, hosts, records, pool] = await Promise.all([
      this.images.find(spec.image, spec.vm).catch((error: unknown) => {
        // A restored node only needs its saved disk.
        if (spec.snapshot !== undefined && isCode(error, 'image/unavailable')) return null;
        throw error;
      }),
      listHosts(api),
      listRecords(api),
      volumes.pool(),
    ]);
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    const networks = await this.#attachments(spec, records);
    const saved = spec.snapshot === undefined ? null : savedNode(records, spec, spec.snapshot);
    const fixed = saved?.facts['host'] ?? (await this.#hostOfData(spec));
    const role = spec.labels[label.role] ?? 'node';
    const online = spec.vm
      ? await hostsForMachines(api, hosts)
      : hosts.filter(({ isOnline }) => isOnline).map(({ name }) => name);
    // No await from here until the host is reserved.
    const host = fixed ?? chooseHost(online, [...placedNodes(records), ...this.#placing], { lab: spec.lab, role });
    if (host === null) throw new LabError('engine/unreachable', 'No host of the Incus cluster responds.');
    const placed = { lab: spec.lab, role, host };
    this.#placing.add(placed);
    let made: readonly string[] = [];
    let hasRecord = false;
    try {
      const data = await volumes.prepare(spec, host);
      made = data.made;
      if (spec.snapshot !== undefined) await this.#restoreVolumes(spec, spec.snapshot, host, signal);
      const id = newId(spec);
      await this.#record(spec, { id, host }, data.labels, records);
      hasRecord = true;
      await api.operation({
        method: 'POST',
        path: '/instances',
        query: { target: host },
        what: `create the node ${spec.name}`,
        body: {
          ...instanceBody(spec, networks, pool, image?.environment ?? {}),
          source:
            saved === null
              ? { type: 'image', alias: aliasOf(spec.image, spec.vm) }
              : { type: 'copy', source: savedInstance(saved.name), instance_only: true },
        },
        timeout: createTimeout,
        signal,
      });
      return id;
    } catch (error) {
      if (hasRecord) await this.#cleanUp(spec.name).catch(() => undefined);
      for (const name of made) await volumes.remove(name).catch(() => undefined);
      throw error;
    } finally {
      this.#placing.delete(placed);
    }
  }

  #attachments({ networks, vm }: NodeSpec, records: readonly ObjectRecord[]): Promise<readonly Attachment[]> {
    const all = networks.map(async ({ name, address }) => {
      const network = { ...networkOf(records, name), address };
      if (vm !== true) return network;
      const path = `/networks/${encodeURIComponent(network.bridge)}/state`;
      const { mtu } = await this.api.json<{ readonly mtu: number }>({
        method: 'GET',
        path,
        what: `read the MTU of ${name}`,
      });
      return { ...network, mtu };
    });
    return Promise.all(all);
  }

  /** The host of the data that a node takes over. */
  async #hostOfData({ takesOver, volumes = [] }: NodeSpec): Promise<string | null> {
    if (takesOver !== true || volumes.length === 0) return null;
    const found = await this.volumes.list();
    return found.find(({ name }) => volumes.some((volume) => volume.name === name))?.location ?? null;
  }

  async #restoreVolumes(spec: NodeSpec, name: string, host: string, signal: AbortSignal): Promise<void> {
    const labels = { ...spec.labels, [label.lab]: spec.lab, [label.node]: spec.node };
    for (const volume of spec.volumes ?? []) {
      const from = savedVolume(volume.name, { lab: spec.lab, name });
      await this.volumes.copy({ from, to: volume.name, host, isDisk: spec.vm === true }, labels, signal);
    }
  }

  async #record(
    spec: NodeSpec,
    { id, host }: { readonly id: string; readonly host: string },
    inherited: Readonly<Record<string, string>>,
    records: readonly ObjectRecord[],
  ): Promise<void> {
    const addresses = Object.fromEntries(spec.networks.map(({ name, address }) => [name, address]));
    const { volumes, image, memoryMiB } = spec;
    const record = {
      name: spec.name,
      kind: 'node' as const,
      facts: { id, host, image, memoryMiB: String(memoryMiB), createdAt: String(Date.now()) },
      labels: {
        [label.lab]: spec.lab,
        [label.node]: spec.node,
        [label.addresses]: JSON.stringify(addresses),
        ...(volumes === undefined ? {} : { [label.volumes]: JSON.stringify(volumes.map(({ name }) => name)) }),
        ...spec.labels,
        ...inherited,
      },
    };
    const isLeftover = records.some(({ name, kind, isUsed }) => name === spec.name && kind === 'node' && !isUsed);
    // The process that made it was killed before it could create the instance.
    if (isLeftover) await removeRecord(this.api, spec.name);
    await createRecord(this.api, record);
  }

  /** Removes what a failed or cancelled creation has left. An instance of that name without the record is not ours. */
  async #cleanUp(name: string): Promise<void> {
    const path = `/instances/${encodeURIComponent(name)}`;
    if ((await findRecord(this.api, name))?.isUsed === true)
      await ignoreMissing(this.api.operation({ method: 'DELETE', path, what: `remove the node ${name}` }));
    await removeRecord(this.api, name);
  }
}

/** @throws LabError 'engine/not-found' */
export function networkOf(
  records: readonly ObjectRecord[],
  name: string,
): { readonly name: string; readonly bridge: string; readonly prefix: string } {
  const facts = records.find((record) => record.kind === 'network' && record.name === name)?.facts;
  if (facts === undefined) throw new LabError('engine/not-found', `There is no network ${name}.`);
  return { name, bridge: facts['bridge'] ?? '', prefix: (facts['subnet'] ?? '').replace(/^.*\//, '') };
}

/** @throws LabError 'engine/not-found' if the snapshot does not have this node */
function savedNode(records: readonly ObjectRecord[], { lab, node }: NodeSpec, name: string): ObjectRecord {
  const saved = records.find(
    ({ kind, labels }) =>
      kind === 'saved' &&
      labels[label.snapshotOf] === lab &&
      labels[label.snapshot] === name &&
      labels[label.node] === node,
  );
  if (saved !== undefined) return saved;
  throw new LabError('engine/not-found', `The snapshot ${name} of ${lab} does not have ${node}.`);
}

function placedNodes(records: readonly ObjectRecord[]): readonly Placed[] {
  return records
    .filter(({ kind, isUsed }) => kind === 'node' && isUsed)
    .map(({ labels, facts }) => ({
      lab: labels[label.lab] ?? '',
      role: labels[label.role] ?? 'node',
      host: facts['host'] ?? '',
    }));
}
