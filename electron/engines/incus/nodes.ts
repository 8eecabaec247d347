import { LabError } from '../../../shared/errors.ts';
import type { NodeState } from '../../../shared/model/node.ts';
import { macOf } from '../../../shared/network/mac-address.ts';
import type { FoundNode } from '../found.ts';
import type { ExecResult } from '../node-access.ts';
import { label } from '../labels.ts';
import { networkOf } from './create-node.ts';
import { forgetHeld } from './held-links.ts';
import { hostAway, listHosts } from './hosts.ts';
import type { IncusApi, IncusCall } from './api.ts';
import { nic } from './instance-body.ts';
import {
  findInstance,
  foundNode,
  instancePath,
  isMachine,
  nameOf,
  readAddresses,
  type InstanceAnswer,
} from './instance.ts';
import {
  findRecord,
  ignoreMissing,
  isCode,
  listRecords,
  readRecord,
  removeRecord,
  type ObjectRecord,
} from './records.ts';
import type { ClusterVolumes } from './volumes.ts';

/** Milliseconds beyond the grace period for a node to stop. */
const stopTimeout = 30_000;

/** A machine needs a moment to find a new network card. */
const whenPlugged = 'until grep -qsx "$1" /sys/class/net/*/address; do sleep 0.1; done; init address';

/** Runs a command in a node. */
export type Run = (id: string, command: readonly string[]) => Promise<ExecResult>;

/** Changes nodes that exist. */
export class ClusterNodes {
  constructor(
    private readonly api: IncusApi,
    private readonly volumes: ClusterVolumes,
    private readonly run: Run,
  ) {}

  /** See `Engine.look`. The node is unreachable while its host does not respond. */
  async look(id: string): Promise<FoundNode | null> {
    const instance = await this.#instance(id);
    const own = instance === null || instance === 'away' ? null : recordOf(instance);
    const record = own ?? (instance === null ? null : await findRecord(this.api, nameOf(id)));
    if (record === null || instance === null || record.kind !== 'node') return null;
    // Another node has this name now.
    if (record.facts['id'] !== id) return null;
    return foundNode(record, instance === 'away' ? null : instance, this.api.timeoutFactor);
  }

  /** Succeeds if the node is already running. */
  start(id: string): Promise<void> {
    return this.#change(id, 'start', 'start the node', ['running']);
  }

  /** Shuts the node down, and kills it after the grace period. Succeeds if it is not running. */
  async stop(id: string, graceSeconds: number): Promise<void> {
    const body = {
      action: 'stop',
      timeout: Math.ceil(Math.max(1, graceSeconds) * this.api.timeoutFactor),
      force: false,
    };
    const timeout = graceSeconds * 1000 + stopTimeout;
    try {
      await this.#put(id, { body, what: 'stop the node', timeout });
    } catch (error) {
      if (!(error instanceof LabError) || error.code === 'engine/unreachable') throw error;
      // It is still running after the grace period, or was stopped before.
      await this.kill(id);
    }
  }

  /** Succeeds if the node is not running. */
  kill(id: string): Promise<void> {
    return this.#change(id, 'stop', 'kill the node', ['stopped', 'created'], { force: true });
  }

  /** Succeeds if the node is already paused. @throws LabError 'node/not-running' */
  pause(id: string): Promise<void> {
    return this.#change(id, 'freeze', 'pause the node', ['paused']);
  }

  /** Succeeds if the node is already running. @throws LabError 'node/not-running' */
  async unpause(id: string): Promise<void> {
    await this.#change(id, 'unfreeze', 'resume the node', ['running']);
    if (!isMachine(id)) return;
    // Its clock stood still.
    const { exitCode, stderr } = await this.run(id, ['busybox', 'hwclock', '--hctosys', '--utc']);
    if (exitCode !== 0)
      throw new LabError('engine/refused', 'The node was resumed, but its clock could not be set.', { detail: stderr });
  }

  /**
   * Removes the node, running or not, and by default its volumes.
   * @throws LabError 'engine/unreachable' if its host does not respond
   */
  async remove(id: string, { keepVolumes = false }: { readonly keepVolumes?: boolean } = {}): Promise<void> {
    const record = await findRecord(this.api, nameOf(id));
    if (record === null || record.facts['id'] !== id) return;
    if (record.isUsed) {
      const { host = '' } = record.facts;
      // Incus would wait for it.
      if ((await listHosts(this.api)).some(({ name, isOnline }) => name === host && !isOnline))
        throw hostAway(host, record.labels[label.node] ?? '');
      await this.kill(id).catch((error: unknown) => {
        if (!isCode(error, 'engine/not-found')) throw error;
      });
      const call = { method: 'DELETE', path: instancePath(id), what: 'remove the node', timeout: 60_000 } as const;
      await ignoreMissing(this.#named(id, this.api.operation(call)));
    }
    await forgetHeld(this.api, record);
    await removeRecord(this.api, record.name);
    const volumes = keepVolumes ? [] : (JSON.parse(record.labels[label.volumes] ?? '[]') as readonly string[]);
    for (const name of volumes) await this.volumes.remove(name);
  }

  /** Incus gives an interface back without its address, so this sets it again. */
  async connect(id: string, network: string, address: string): Promise<void> {
    const node = await this.look(id);
    if (node === null) throw new LabError('engine/not-found', 'There is no such node.');
    if (node.attached.some((one) => one.network === network)) return;
    const { bridge } = networkOf(await listRecords(this.api), network);
    const index = Object.keys(readAddresses(node.labels)).indexOf(network);
    // The node sets its own addresses, which never change.
    if (index === -1 || readAddresses(node.labels)[network] !== address)
      throw new LabError('engine/refused', `${node.node} was not created with the address ${address} in ${network}.`);
    await this.#setDevice(id, network, nic({ bridge, address }, index), `attach the node to ${network}`);
    if (node.state !== 'running') return;
    const result = await this.run(
      id,
      isMachine(id) ? ['sh', '-c', whenPlugged, 'sh', macOf(address)] : ['init', 'address'],
    );
    if (result.exitCode !== 0)
      throw new LabError('engine/refused', `${node.node} did not get its address in ${network} back.`, {
        detail: result.stderr,
      });
  }

  /** Succeeds if the node is not attached. */
  async disconnect(id: string, network: string): Promise<void> {
    await this.#setDevice(id, network, { type: 'none' }, `detach the node from ${network}`);
  }

  async #setDevice(id: string, name: string, device: object, what: string): Promise<void> {
    const call = { method: 'PATCH', path: instancePath(id), body: { devices: { [name]: device } }, what } as const;
    await this.#named(id, this.api.json(call));
  }

  async #instance(id: string): Promise<InstanceAnswer | 'away' | null> {
    try {
      return await findInstance(this.api, id);
    } catch (error) {
      if (isCode(error, 'engine/unreachable')) {
        // Throws if no other host responds either.
        await listHosts(this.api);
        return 'away';
      }
      throw error;
    }
  }

  /** Changes the state. If this fails although the node has the wanted state, it succeeds. */
  async #change(
    id: string,
    action: string,
    what: string,
    wanted: readonly NodeState[],
    more: object = {},
  ): Promise<void> {
    try {
      await this.#put(id, { body: { action, ...more }, what });
    } catch (error) {
      if (!(error instanceof LabError) || error.code === 'engine/unreachable' || error.code === 'engine/not-found')
        throw error;
      const state = (await this.look(id))?.state;
      if (state !== undefined && wanted.includes(state)) return;
      const isStopped = state === 'stopped' || state === 'created';
      if (isStopped && action !== 'start')
        throw new LabError('node/not-running', `The node is not running: Incus could not ${what}.`, { cause: error });
      throw error;
    }
  }

  async #put(id: string, call: Omit<IncusCall, 'method' | 'path'>): Promise<void> {
    await this.#named(id, this.api.operation({ ...call, method: 'PUT', path: `${instancePath(id)}/state` }));
  }

  /** Names the host in the error if that is what does not respond. */
  async #named<T>(id: string, asked: Promise<T>): Promise<T> {
    try {
      return await asked;
    } catch (error) {
      if (!isCode(error, 'engine/unreachable')) throw error;
      const record = await findRecord(this.api, nameOf(id));
      const host = record?.facts['host'] ?? '';
      const isAway = (await listHosts(this.api)).some(({ name, isOnline }) => name === host && !isOnline);
      throw isAway ? hostAway(host, record?.labels[label.node] ?? '') : error;
    }
  }
}

/** The record of an instance, from the configuration that it has from that profile. */
export function recordOf({ name, expanded_config: config }: InstanceAnswer): ObjectRecord | null {
  return config == null ? null : readRecord({ name, config, used_by: [name] });
}
