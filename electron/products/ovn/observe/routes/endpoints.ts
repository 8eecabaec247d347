import type { Listener } from '../../../../core/observers/running-programs.ts';
import type { OvsdbListeners } from '../../client/listeners.ts';

/** An address to which an OVSDB client connects over the network (ovsdb(7), "Connection Methods"). */
export interface Endpoint {
  readonly protocol: string;
  readonly host: string;
  readonly port: number;
}

/** Parses e.g. `ssl:172.28.31.11:6641`. Returns null for any other kind of remote, such as a Unix socket. */
export function parseEndpoint(remote: string): Endpoint | null {
  const [, protocol, host, port] = /^(tcp|ssl):([\d.]+):(\d+)$/.exec(remote) ?? [];
  return protocol === undefined || host === undefined ? null : { protocol, host, port: Number(port) };
}

/** Formats an endpoint as OVSDB's clients take it. */
export const formatEndpoint = ({ protocol, host, port }: Endpoint): string => `${protocol}:${host}:${port}`;

/** Splits a list of remotes, such as `ovn-remote`. An entry with `cid:` is a cluster id, and is left out. */
export const splitRemotes = (list: string | undefined): readonly string[] =>
  (list ?? '').split(/[, ]+/).filter((remote) => remote !== '' && !remote.startsWith('cid:'));

/**
 * Lists the endpoints at which a server accepts clients, the unrestricted ones first: its passive remotes, such as
 * `ptcp:6641:0.0.0.0`, if they really have a socket.
 * @param sockets the listening sockets of the node's OVSDB servers, or null if they are unknown
 * @param nodeAddress the host for a remote that listens on all addresses
 */
export function listServerEndpoints(
  { remotes, connections }: OvsdbListeners,
  sockets: readonly Listener[] | null,
  nodeAddress: string,
): readonly Endpoint[] {
  const rank = ({ readOnly, role }: OvsdbListeners['connections'][number]) => (readOnly ? 2 : Number(role !== ''));
  const tableTargets = remotes.some((remote) => remote.startsWith('db:'))
    ? connections.toSorted((a, b) => rank(a) - rank(b) || a.target.localeCompare(b.target)).map(({ target }) => target)
    : [];
  return [...remotes, ...tableTargets].flatMap((remote) => {
    const [, protocol, port, host = '0.0.0.0'] = /^p(tcp|ssl):(\d+)(?::([\d.]+)|:\[::\])?$/.exec(remote) ?? [];
    if (protocol === undefined || sockets?.some((socket) => socket.port === Number(port)) === false) return [];
    return { protocol, host: host === '0.0.0.0' ? nodeAddress : host, port: Number(port) };
  });
}

/** What is known of how one server can be reached. */
export interface ServerRoute {
  /** The address of its node on the management network. */
  readonly host: string;
  /** The endpoints at which it accepts clients from other nodes. Empty if it has none, or they are unknown. */
  readonly served: readonly Endpoint[];
  /** The endpoints on its node that clients are configured with, once for each client. */
  readonly configured: readonly Endpoint[];
}

/** Returns the most frequent endpoint, or the first of several that are equally frequent. */
export function findMostCommonEndpoint(endpoints: readonly Endpoint[]): Endpoint | undefined {
  const groups = new Map<string, Endpoint[]>();
  for (const endpoint of endpoints) {
    const group = groups.get(formatEndpoint(endpoint)) ?? [];
    groups.set(formatEndpoint(endpoint), group);
    group.push(endpoint);
  }
  return [...groups.values()].toSorted((a, b) => b.length - a.length)[0]?.[0];
}

const hasSamePortAndProtocol = (a: Endpoint, b: Endpoint) => a.port === b.port && a.protocol === b.protocol;

const listEndpointsInUse = ({ served, configured }: ServerRoute) =>
  configured.filter((endpoint) => served.some((one) => formatEndpoint(one) === formatEndpoint(endpoint)));

/**
 * Chooses the endpoint at which clients ought to reach a server. Usually the server and its clients agree on it. If
 * they do not, the other servers decide which side is wrong, so that a server that has lost its listener is still tried
 * where its clients expect it, and clients with a wrong port are told the right one.
 * @param allServers the servers of the database, including this one
 * @param deployed applies if neither a server nor a client has an endpoint
 */
export function chooseServerEndpoint(
  server: ServerRoute,
  allServers: readonly ServerRoute[],
  deployed: Omit<Endpoint, 'host'>,
): Endpoint {
  const agreed = findMostCommonEndpoint(listEndpointsInUse(server));
  if (agreed !== undefined) return agreed;
  const inUseElsewhere = allServers.flatMap(listEndpointsInUse);
  const servedAnywhere = allServers.flatMap(({ served }) => served);
  const configuredAnywhere = allServers.flatMap(({ configured }) => configured);
  const areClientsRight = inUseElsewhere.length > 0 || servedAnywhere.length === 0;
  return (
    server.served.find((endpoint) => inUseElsewhere.some((other) => hasSamePortAndProtocol(endpoint, other))) ??
    (areClientsRight ? findMostCommonEndpoint(server.configured) : undefined) ??
    server.served[0] ?? {
      ...(inUseElsewhere[0] ?? servedAnywhere[0] ?? configuredAnywhere[0] ?? deployed),
      host: server.host,
    }
  );
}
