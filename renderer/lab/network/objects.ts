import {
  listPortConnections,
  indexPortsByName,
  type PortConnection,
  type OwnedPort,
} from '../../../shared/network/graph.ts';
import type { LogicalNetwork, LogicalRouter, LogicalSwitch, NamedRow } from '../../../shared/network/network.ts';

/**
 * A selectable object of OVN's logical network: a switch, a router, or a port of either. `owner` is the switch or
 * router, and `port` is null if the object is the owner itself.
 */
export type NetworkObject =
  | { readonly kind: 'switch'; readonly owner: LogicalSwitch; readonly port: null }
  | { readonly kind: 'router'; readonly owner: LogicalRouter; readonly port: null }
  | OwnedPort;

/** A logical network with the lookup tables that the Network view needs. */
export interface IndexedNetwork extends LogicalNetwork {
  /** All objects by id: each router and each switch, followed by its ports. */
  readonly objects: ReadonlyMap<string, NetworkObject>;
  /** All ports by name. */
  readonly ports: ReadonlyMap<string, OwnedPort>;
  readonly connections: readonly PortConnection[];
  /** The other end of each connected port, by the port's id. */
  readonly peers: ReadonlyMap<string, OwnedPort>;
}

/** Returns the object's own row in OVN Northbound: the port, or else the switch or router. */
export const getNorthboundRow = (object: NetworkObject): NamedRow => object.port ?? object.owner;

/** Builds the lookup tables for a network, in time proportional to the number of ports. */
export function indexNetwork(network: LogicalNetwork): IndexedNetwork {
  const objects = [
    ...network.routers.flatMap((owner) =>
      [null, ...owner.ports].map((port): NetworkObject => ({ kind: 'router', owner, port })),
    ),
    ...network.switches.flatMap((owner) =>
      [null, ...owner.ports].map((port): NetworkObject => ({ kind: 'switch', owner, port })),
    ),
  ];
  const connections = listPortConnections(network);
  return {
    ...network,
    objects: new Map(objects.map((one) => [getNorthboundRow(one).id, one])),
    ports: indexPortsByName(network),
    connections,
    peers: new Map(connections.flatMap(({ a, b }) => [[a.port.id, b] as const, [b.port.id, a] as const])),
  };
}

/** Returns the rows that have one of these ids, in the order of `rows`. */
export function filterByIds<T extends { readonly id: string }>(
  rows: readonly T[],
  ids: readonly string[],
): readonly T[] {
  const idSet = new Set(ids);
  return idSet.size === 0 ? [] : rows.filter(({ id }) => idSet.has(id));
}
