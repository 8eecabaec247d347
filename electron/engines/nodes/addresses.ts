import type { FoundNode } from '../found-resources.ts';
import { parseAddressLabel } from '../labels.ts';

/** Caches the parsed address labels, since observers look up a node's addresses for every response. */
const addressCache = new WeakMap<FoundNode['labels'], ReadonlyMap<string, string>>();

/**
 * Returns a node's addresses by network name, from the node's address label. This includes networks from which it is
 * currently disconnected. Empty if the label is missing or malformed.
 */
export function getLabelledAddresses({ labels }: FoundNode): ReadonlyMap<string, string> {
  const addresses =
    addressCache.get(labels) ??
    new Map(Object.entries(parseAddressLabel(labels)).map(([network, address]) => [network, String(address)]));
  addressCache.set(labels, addresses);
  return addresses;
}

/** Returns a node's address on the network with this role, e.g. `mgmt`, or null if it has none. */
export function findNodeAddress(node: FoundNode | undefined, role: string): string | null {
  const addresses = node === undefined ? [] : [...getLabelledAddresses(node)];
  return addresses.find(([network]) => network.endsWith(`-${role}`))?.[1] ?? null;
}

/** Lists a node's addresses on the networks from which it is currently disconnected. */
export function listDetachedAddresses(node: FoundNode): readonly string[] {
  const attachedNetworks = new Set(node.attachedNetworks.map(({ network }) => network));
  return [...getLabelledAddresses(node)].flatMap(([network, address]) =>
    attachedNetworks.has(network) ? [] : [address],
  );
}

/**
 * Extracts the host from a Raft address, e.g. `172.28.31.12` from OVSDB's `ssl:172.28.31.12:6643` or dqlite's
 * `172.28.31.12:8443`. An address without a port is returned unchanged.
 */
export function parseRaftHost(address: string): string {
  const [, hostAfterProtocol, bareHost] = /^(?:(?:tcp|ssl):\[?([^\]]+?)\]?|([0-9.]+)):\d+$/.exec(address) ?? [];
  return hostAfterProtocol ?? bareHost ?? address;
}
