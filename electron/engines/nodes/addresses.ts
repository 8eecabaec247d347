import type { FoundNode } from '../found.ts';
import { addressesIn } from '../labels.ts';

/** Parsed once, since observers need the addresses at every response of a node. */
const byLabels = new WeakMap<FoundNode['labels'], ReadonlyMap<string, string>>();

/**
 * Addresses of a node by network name, including networks from which it is disconnected now. Empty if the label is
 * missing or unreadable.
 */
export function labelledAddresses({ labels }: FoundNode): ReadonlyMap<string, string> {
  const known =
    byLabels.get(labels) ??
    new Map(Object.entries(addressesIn(labels)).map(([network, one]) => [network, String(one)]));
  byLabels.set(labels, known);
  return known;
}

/** The address of a node on the network with this role, e.g. `mgmt`. Null if it has none. */
export function addressOn(node: FoundNode | undefined, role: string): string | null {
  const all = node === undefined ? [] : [...labelledAddresses(node)];
  return all.find(([network]) => network.endsWith(`-${role}`))?.[1] ?? null;
}

/** Addresses of a node on networks from which it is disconnected now. */
export function detachedAddresses(node: FoundNode): readonly string[] {
  const attached = new Set(node.attached.map(({ network }) => network));
  return [...labelledAddresses(node)].flatMap(([network, address]) => (attached.has(network) ? [] : [address]));
}

/**
 * The host in a Raft address, e.g. `172.28.31.12` for `ssl:172.28.31.12:6643`, and for `172.28.31.12:8443` of dqlite.
 * Returns an address without port unchanged.
 */
export function hostOf(address: string): string {
  const match = /^(?:(?:tcp|ssl):\[?([^\]]+?)\]?|([0-9.]+)):\d+$/.exec(address);
  return match?.[1] ?? match?.[2] ?? address;
}
