import { randomBytes } from 'node:crypto';
import type { NodeState } from '../../../shared/model/node.ts';
import { macOf } from '../../../shared/network/mac-address.ts';
import type { FoundNode } from '../found.ts';
import type { NodeSpec } from '../specs.ts';
import { label } from '../labels.ts';
import type { IncusApi } from './api.ts';
import { ignoreMissing, type ObjectRecord } from './records.ts';

/** Part of `Instance` of Incus (shared/api/instance.go). Has no configuration while its host does not respond. */
export interface InstanceAnswer {
  readonly name: string;
  /** `Running`, `Frozen`, `Stopped`, `Error`. */
  readonly status: string;
  readonly location: string;
  readonly created_at: string;
  /** When it was last started; the year 1 or 1970 if it never was. */
  readonly last_used_at: string;
  readonly expanded_config?: Readonly<Record<string, string>> | null;
  readonly expanded_devices?: Readonly<Record<string, Readonly<Record<string, string>>>> | null;
}

/** Milliseconds. A host that was just lost still counts as online, and requests to it hang. */
const lookTimeout = 4000;

/**
 * Ids of nodes are `<name of the instance>.<random part>`, so that a new node with the name of an old one has another
 * id. Those of virtual machines end with `.vm`.
 */
export const newId = ({ name, vm }: NodeSpec): string => `${name}.${randomBytes(4).toString('hex')}${vm ? '.vm' : ''}`;

export const isMachine = (id: string): boolean => id.endsWith('.vm');

export const nameOf = (id: string): string => id.replace(/\..*$/, '');

export const instancePath = (id: string): string => `/instances/${encodeURIComponent(nameOf(id))}`;

/** Null if there is no such instance. @throws LabError 'engine/unreachable' if its host does not respond */
export function findInstance(api: IncusApi, id: string): Promise<InstanceAnswer | null> {
  const call = { method: 'GET', path: instancePath(id), timeout: lookTimeout, what: 'look at the node' } as const;
  return ignoreMissing(api.json<InstanceAnswer>(call));
}

/** @param instance null while its host does not respond */
export function foundNode(record: ObjectRecord, instance: InstanceAnswer | null, timeoutFactor: number): FoundNode {
  const { name, facts, labels } = record;
  const isKnown = instance !== null && instance.status !== 'Error';
  const startedAt = Date.parse(instance?.last_used_at ?? '');
  const hasRun = startedAt > 0;
  const now = isKnown ? stateOf(instance.status, hasRun) : 'unreachable';
  const addresses = readAddresses(labels);
  const devices = isKnown ? instance.expanded_devices : undefined;
  return {
    id: facts['id'] ?? name,
    name,
    lab: labels[label.lab] ?? '',
    node: labels[label.node] ?? name,
    // This node was stopped when its snapshot was taken, and so is restored as stopped, though the new instance never
    // ran.
    state: now === 'created' && labels[label.idle] !== undefined ? 'stopped' : now,
    since: now === 'running' ? startedAt : now === 'created' ? Number(facts['createdAt']) : null,
    ...(now === 'stopped' && { lastStartedAt: startedAt }),
    // Incus does not keep how the first process ended.
    exitCode: null,
    createdAt: Number(facts['createdAt']),
    memoryMiB: Number(facts['memoryMiB']),
    labels,
    timeoutFactor,
    host: instance?.location ?? facts['host'] ?? '',
    macs: Object.fromEntries(Object.entries(addresses).map(([network, address]) => [network, macOf(address)])),
    attached: Object.entries(addresses)
      .filter(([network]) => devices === undefined || devices?.[network]?.['type'] === 'nic')
      .map(([network, address]) => ({ network, address }))
      .toSorted((a, b) => a.network.localeCompare(b.network)),
  };
}

function stateOf(status: string, hasRun: boolean): NodeState {
  if (status === 'Running') return 'running';
  if (status === 'Frozen') return 'paused';
  return hasRun ? 'stopped' : 'created';
}

/** Addresses by network, in the order of the interfaces. */
export function readAddresses(labels: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return JSON.parse(labels[label.addresses] ?? '{}') as Record<string, string>;
}
