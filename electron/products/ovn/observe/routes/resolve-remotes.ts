import { normalisePath } from '../ovsdb/bound-sockets.ts';
import { parseEndpoint, type Endpoint } from './endpoints.ts';

/** What a client finds at an endpoint of a node: the server of its `database`, certainly `none`, or it is `unknown`. */
export type PortUse = 'database' | 'none' | 'unknown';

/**
 * What is needed to resolve a *remote* to a node of the lab. A remote is an address to which an OVSDB client such as
 * northd connects, e.g. `tcp:172.28.31.11:6641` or `unix:/run/ovn/ovnnb_db.sock`.
 */
export interface RemoteFacts {
  /** The node of the client. */
  readonly clientNode: string;
  /** The Unix socket of the database's server. */
  readonly socketPath: string;
  /** Replaces the host name in a remote with the address that it has on this node, if that is known. */
  readonly resolveHostName: (node: string, remote: string) => string;
  /** Returns the remotes of the OVSDB relay that listens on a node's port or Unix socket, or null if there is none. */
  readonly findRelaySources: (node: string, portOrPath: number | string) => readonly string[] | null;
  readonly findNodeByAddress: (address: string) => string | null;
  /** Whether an address that belongs to no node, e.g. a virtual IP address, can lead to the servers. */
  readonly hasSharedAddress: boolean;
  readonly getPortUse: (node: string, endpoint: Endpoint) => PortUse;
}

/** Whether an IPv4 address only leads to the node that uses it. */
export const isLoopback = (host: string): boolean => host.startsWith('127.');

/** One way from a client to a server. It only works while all of its nodes do. */
export interface RemotePath {
  /** The nodes of the relays and proxies that pass the connection on. */
  readonly via: readonly string[];
  /** The node of the server. Null behind a proxy, whose destination is unknown. */
  readonly server: string | null;
}

/** Relays that name each other would otherwise be followed for ever. */
const maxRelayHops = 3;

/**
 * Resolves the OVSDB remotes of a client to the paths by which they reach a server. Returns null if that cannot be
 * determined, e.g. for an unknown host name.
 */
export function resolveRemotes(
  remotes: readonly string[],
  facts: RemoteFacts,
  relayHops = 0,
): readonly RemotePath[] | null {
  const pathsByRemote = remotes.map((remote) => resolveRemote(remote, facts, relayHops));
  const isUnknown = pathsByRemote.length === 0 || pathsByRemote.includes(null);
  return isUnknown ? null : pathsByRemote.flatMap((paths) => paths ?? []);
}

/** Returns an empty list if the remote certainly leads to no server, and null if that is unknown. */
function resolveRemote(remote: string, facts: RemoteFacts, relayHops: number): readonly RemotePath[] | null {
  const { clientNode, socketPath, findNodeByAddress, hasSharedAddress, getPortUse } = facts;
  const followRelay = (node: string, portOrPath: number | string) => {
    const sources = facts.findRelaySources(node, portOrPath);
    if (sources === null) return null;
    if (relayHops === maxRelayHops) return [];
    const paths = resolveRemotes(sources, { ...facts, clientNode: node }, relayHops + 1) ?? [{ via: [], server: null }];
    return paths.map(({ via, server }) => ({ via: [node, ...via], server }));
  };
  if (remote.startsWith('unix:/')) {
    const path = normalisePath(remote.slice('unix:'.length));
    return path === normalisePath(socketPath)
      ? [{ via: [], server: clientNode }]
      : (followRelay(clientNode, path) ?? []);
  }
  const endpoint = parseEndpoint(facts.resolveHostName(clientNode, remote));
  if (endpoint === null) return null;
  const node = isLoopback(endpoint.host) ? clientNode : findNodeByAddress(endpoint.host);
  if (node === null) return hasSharedAddress ? null : [];
  const pathsByUse = { database: [{ via: [], server: node }], none: [], unknown: [{ via: [node], server: null }] };
  return followRelay(node, endpoint.port) ?? pathsByUse[getPortUse(node, endpoint)];
}

/**
 * Lists the servers that a client can use as the leader, or returns null if a proxy hides them. A client that needs the
 * leader refuses a relay (ovsdb-cs.c of Open vSwitch 3.5).
 */
export const listPossibleLeaders = (paths: readonly RemotePath[] | null): readonly string[] | null =>
  paths === null || paths.some(({ server }) => server === null)
    ? null
    : paths.flatMap(({ via, server }) => (via.length === 0 && server !== null ? server : []));

/** Lists the smallest sets of at most `maxSize` nodes whose loss breaks all paths, which are lists of nodes. */
export function listCuts(paths: readonly (readonly string[])[], maxSize: number): readonly (readonly string[])[] {
  const extend = (cut: readonly string[]): readonly (readonly string[])[] => {
    const intactPath = paths.find((path) => path.every((node) => !cut.includes(node)));
    if (intactPath === undefined) return [cut];
    return cut.length < maxSize ? [...new Set(intactPath)].flatMap((node) => extend([...cut, node])) : [];
  };
  const cuts = paths.length === 0 ? [] : extend([]).toSorted((a, b) => a.length - b.length);
  return cuts.filter((cut, index) => !cuts.slice(0, index).some((other) => other.every((node) => cut.includes(node))));
}
