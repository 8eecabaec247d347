import { LabError } from '../../../shared/errors.ts';
import type { NodeState } from '../../../shared/model/node.ts';
import { deriveMacAddress } from '../../../shared/network/mac-address.ts';
import type { FoundNode } from '../found-resources.ts';
import type { ExecResult } from '../node-access.ts';
import { labelKeys } from '../labels.ts';
import { getNetworkFromRecords } from './create-node.ts';
import { removeRecordedFaults } from './recorded-faults.ts';
import { createHostOfflineError, listHosts } from './hosts.ts';
import type { IncusApi, IncusApiRequest } from './api.ts';
import { buildNicDevice } from './instance-body.ts';
import {
  findInstance,
  toFoundNode,
  getInstancePath,
  isMachineId,
  getInstanceName,
  readAddressesByNetwork,
  type InstanceResponse,
} from './instance.ts';
import {
  findRecord,
  nullIfNotFound,
  isErrorWithCode,
  listRecords,
  parseRecord,
  removeRecord,
  type IncusRecord,
} from './records.ts';
import type { ClusterVolumes } from './volumes.ts';

/** The time that a stop request may take beyond the grace period. */
const stopTimeoutMarginMs = 30_000;

/**
 * A shell script that waits for a hot-plugged interface with the given MAC, and then sets the node's addresses. In a
 * virtual machine, the interface takes a moment to appear.
 */
const configureHotplugScript = 'until grep -qsx "$1" /sys/class/net/*/address; do sleep 0.1; done; init address';

/** Runs a command in a node. */
export type NodeCommandRunner = (id: string, command: readonly string[]) => Promise<ExecResult>;

/**
 * Lifecycle operations on existing Incus nodes: inspect, start, stop, pause, connect and remove. A node is an instance
 * plus a record. The record is an Incus profile that holds the node's labels and its `facts`, such as its id and host.
 */
export class ClusterNodes {
  constructor(
    private readonly api: IncusApi,
    private readonly volumes: ClusterVolumes,
    private readonly runInNode: NodeCommandRunner,
  ) {}

  /**
   * Returns the current state of a node, or null if it is gone. The node is reported as unreachable while its host is
   * unresponsive.
   */
  async inspectNode(id: string): Promise<FoundNode | null> {
    const instance = await this.#fetchInstance(id);
    if (instance === null) return null;
    const isHostUnresponsive = instance === 'away';
    const reachableInstance = isHostUnresponsive ? null : instance;
    const embeddedRecord = reachableInstance === null ? null : readInstanceRecord(reachableInstance);
    // Records are stored cluster-wide, so one can be fetched even if its host is unresponsive.
    const record = embeddedRecord ?? (await findRecord(this.api, getInstanceName(id)));
    if (record === null || record.kind !== 'node') return null;
    // If the record has another id, the requested node is gone, and a new node has taken its name.
    if (record.facts['id'] !== id) return null;
    return toFoundNode(record, reachableInstance, this.api.timeoutFactor);
  }

  /** Starts a node. Succeeds if it is already running. */
  start(id: string): Promise<void> {
    return this.#changeState(id, 'start', 'start the node', ['running']);
  }

  /** Shuts the node down, and kills it after the grace period. Succeeds if it is not running. */
  async stop(id: string, graceSeconds: number): Promise<void> {
    const body = {
      action: 'stop',
      timeout: Math.ceil(Math.max(1, graceSeconds) * this.api.timeoutFactor),
      force: false,
    };
    const timeoutMs = graceSeconds * 1000 + stopTimeoutMarginMs;
    try {
      await this.#putState(id, { body, purpose: 'stop the node', timeout: timeoutMs });
    } catch (error) {
      if (!(error instanceof LabError) || error.code === 'engine/unreachable') throw error;
      // The stop fails if the node outlasts the grace period, or was already stopped. A kill covers both cases.
      await this.kill(id);
    }
  }

  /** Stops a node by force. Succeeds if it is not running. */
  kill(id: string): Promise<void> {
    return this.#changeState(id, 'stop', 'kill the node', ['stopped', 'created'], { force: true });
  }

  /** Freezes a node. Succeeds if it is already paused. @throws LabError 'node/not-running' */
  pause(id: string): Promise<void> {
    return this.#changeState(id, 'freeze', 'pause the node', ['paused']);
  }

  /** Resumes a paused node. Succeeds if it is already running. @throws LabError 'node/not-running' */
  async unpause(id: string): Promise<void> {
    await this.#changeState(id, 'unfreeze', 'resume the node', ['running']);
    if (!isMachineId(id)) return;
    // The clock of a virtual machine does not advance while it is paused, so reset it from the hardware clock.
    const { exitCode, stderr } = await this.runInNode(id, ['busybox', 'hwclock', '--hctosys', '--utc']);
    if (exitCode !== 0)
      throw new LabError('engine/refused', 'The node was resumed, but its clock could not be set.', { detail: stderr });
  }

  /**
   * Removes the node, running or not, and by default its volumes.
   * @throws LabError 'engine/unreachable' if its host does not respond
   */
  async remove(id: string, { keepVolumes = false }: { readonly keepVolumes?: boolean } = {}): Promise<void> {
    const record = await findRecord(this.api, getInstanceName(id));
    if (record === null || record.facts['id'] !== id) return;
    // The record is in use if the node's instance exists.
    if (record.isUsedByInstance) {
      const { host = '' } = record.facts;
      // Fail early if the host is offline, because Incus would wait for it.
      if (await this.#isHostOffline(host)) throw createHostOfflineError(host, record.labels[labelKeys.node] ?? '');
      await this.kill(id).catch((error: unknown) => {
        if (!isErrorWithCode(error, 'engine/not-found')) throw error;
      });
      const request = {
        method: 'DELETE',
        path: getInstancePath(id),
        purpose: 'remove the node',
        timeout: 60_000,
      } as const;
      await nullIfNotFound(this.#withHostInError(id, this.api.runOperation(request)));
    }
    await removeRecordedFaults(this.api, record);
    await removeRecord(this.api, record.name);
    const volumes = keepVolumes ? [] : (JSON.parse(record.labels[labelKeys.volumes] ?? '[]') as readonly string[]);
    for (const name of volumes) await this.volumes.remove(name);
  }

  /**
   * Reattaches a node to a network. Incus restores the interface without its address, so the address is set again
   * inside the node.
   */
  async connect(id: string, network: string, address: string): Promise<void> {
    const node = await this.inspectNode(id);
    if (node === null) throw new LabError('engine/not-found', 'There is no such node.');
    if (node.attachedNetworks.some((attachment) => attachment.network === network)) return;
    const { bridge } = getNetworkFromRecords(await listRecords(this.api), network);
    const interfaceIndex = Object.keys(readAddressesByNetwork(node.labels)).indexOf(network);
    // A node configures its own addresses, which are fixed at creation, so no other address can be attached.
    if (interfaceIndex === -1 || readAddressesByNetwork(node.labels)[network] !== address)
      throw new LabError('engine/refused', `${node.node} was not created with the address ${address} in ${network}.`);
    await this.#setDevice(
      id,
      network,
      buildNicDevice({ bridge, address }, interfaceIndex),
      `attach the node to ${network}`,
    );
    if (node.state !== 'running') return;
    // `init address` makes the node's init program set its addresses.
    const setAddressCommand = isMachineId(id)
      ? ['sh', '-c', configureHotplugScript, 'sh', deriveMacAddress(address)]
      : ['init', 'address'];
    const result = await this.runInNode(id, setAddressCommand);
    if (result.exitCode !== 0)
      throw new LabError('engine/refused', `${node.node} did not get its address in ${network} back.`, {
        detail: result.stderr,
      });
  }

  /** Detaches a node from a network. Succeeds if it is not attached. */
  async disconnect(id: string, network: string): Promise<void> {
    await this.#setDevice(id, network, { type: 'none' }, `detach the node from ${network}`);
  }

  async #setDevice(id: string, name: string, device: object, purpose: string): Promise<void> {
    const request = {
      method: 'PATCH',
      path: getInstancePath(id),
      body: { devices: { [name]: device } },
      purpose,
    } as const;
    await this.#withHostInError(id, this.api.requestJson(request));
  }

  /** Returns the node's instance, null if there is none, or `away` if its host is unresponsive. */
  async #fetchInstance(id: string): Promise<InstanceResponse | 'away' | null> {
    try {
      return await findInstance(this.api, id);
    } catch (error) {
      if (isErrorWithCode(error, 'engine/unreachable')) {
        // Tell a lost host from a lost cluster: this throws if no other host responds either.
        await listHosts(this.api);
        return 'away';
      }
      throw error;
    }
  }

  /**
   * Performs a state action of Incus, e.g. `freeze`. A failure is ignored if the node is in one of the desired states
   * anyway. A failure on a stopped node becomes 'node/not-running', unless the action is `start`.
   * @param purpose what the action does, for error messages
   * @param extraFields further fields of the request's body
   */
  async #changeState(
    id: string,
    action: string,
    purpose: string,
    desiredStates: readonly NodeState[],
    extraFields: object = {},
  ): Promise<void> {
    try {
      await this.#putState(id, { body: { action, ...extraFields }, purpose });
    } catch (error) {
      if (!(error instanceof LabError) || error.code === 'engine/unreachable' || error.code === 'engine/not-found')
        throw error;
      const state = (await this.inspectNode(id))?.state;
      if (state !== undefined && desiredStates.includes(state)) return;
      const isStopped = state === 'stopped' || state === 'created';
      if (isStopped && action !== 'start')
        throw new LabError('node/not-running', `The node is not running: Incus could not ${purpose}.`, {
          cause: error,
        });
      throw error;
    }
  }

  async #putState(id: string, request: Omit<IncusApiRequest, 'method' | 'path'>): Promise<void> {
    await this.#withHostInError(
      id,
      this.api.runOperation({ ...request, method: 'PUT', path: `${getInstancePath(id)}/state` }),
    );
  }

  /**
   * Awaits a request about a node. If it fails because the node's host is offline, throws an error that names the host.
   */
  async #withHostInError<T>(id: string, pendingRequest: Promise<T>): Promise<T> {
    try {
      return await pendingRequest;
    } catch (error) {
      if (!isErrorWithCode(error, 'engine/unreachable')) throw error;
      const record = await findRecord(this.api, getInstanceName(id));
      const host = record?.facts['host'] ?? '';
      const isHostOffline = await this.#isHostOffline(host);
      throw isHostOffline ? createHostOfflineError(host, record?.labels[labelKeys.node] ?? '') : error;
    }
  }

  async #isHostOffline(host: string): Promise<boolean> {
    return (await listHosts(this.api)).some(({ name, isOnline }) => name === host && !isOnline);
  }
}

/**
 * Reads a node's record from its instance, whose expanded configuration includes the record's profile. Returns null if
 * the configuration is unavailable.
 */
export function readInstanceRecord({ name, expanded_config: config }: InstanceResponse): IncusRecord | null {
  return config == null ? null : parseRecord({ name, config, used_by: [name] });
}
