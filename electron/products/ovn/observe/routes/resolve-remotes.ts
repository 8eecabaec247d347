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
  readonly findNodeByAddress: (address: string) => string | null;
  /** Whether an address that belongs to no node, e.g. a virtual IP address, can lead to the servers. */
  readonly hasSharedAddress: boolean;
  readonly getPortUse: (node: string, endpoint: Endpoint) => PortUse;
}

/** Whether an IPv4 address only leads to the node that uses it. */
export const isLoopback = (host: string): boolean => host.startsWith('127.');

const normalisePath = (path: string) => path.replace(/^\/var\/run\//, '/run/').replaceAll('//', '/');

/**
 * Resolves the OVSDB remotes of a client to the nodes whose servers they reach. Returns null if that cannot be
 * determined, e.g. for a host name.
 */
export function resolveRemotes(remotes: readonly string[], facts: RemoteFacts): readonly string[] | null {
  const nodesByRemote = remotes.map((remote) => resolveRemote(remote, facts));
  const isUnknown = nodesByRemote.length === 0 || nodesByRemote.includes(null);
  return isUnknown ? null : nodesByRemote.flatMap((nodes) => nodes ?? []);
}

/**
 * Returns the node that one remote leads to, an empty list if it certainly leads to no server, or null if that is
 * unknown.
 */
function resolveRemote(remote: string, facts: RemoteFacts): readonly string[] | null {
  const { clientNode, socketPath, findNodeByAddress, hasSharedAddress, getPortUse } = facts;
  if (remote.startsWith('unix:/'))
    return normalisePath(remote.slice('unix:'.length)) === normalisePath(socketPath) ? [clientNode] : [];
  const endpoint = parseEndpoint(remote);
  if (endpoint === null) return null;
  const serverNode = isLoopback(endpoint.host) ? clientNode : findNodeByAddress(endpoint.host);
  if (serverNode === null) return hasSharedAddress ? null : [];
  return { database: [serverNode], none: [], unknown: null }[getPortUse(serverNode, endpoint)];
}
