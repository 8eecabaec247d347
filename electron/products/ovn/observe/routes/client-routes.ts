import { findClientAddress } from '../../../../../shared/connections.ts';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import { hasElections } from '../../../../../shared/model/replication.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import type { NodeSources } from '../../../../core/observers/node-sources.ts';
import type { ObservedLab } from '../../../../core/observers/observed-lab.ts';
import { findNodeAddress } from '../../../../engines/nodes/addresses.ts';
import type { TlsFiles } from '../../client/tls-files.ts';
import type { OvnSources } from '../sources.ts';
import {
  chooseServerEndpoint,
  findMostCommonEndpoint,
  formatEndpoint,
  parseEndpoint,
  type Endpoint,
  type ServerRoute,
} from './endpoints.ts';
import { ListenerSource } from './listener-source.ts';
import { isLoopback, resolveRemotes, type PortUse, type RemotePath } from './resolve-remotes.ts';
import { resolveNodeName } from './node-names.ts';

type DatabaseId = 'nb' | 'sb';

/**
 * Knows by which routes clients reach the Northbound and the Southbound: where the servers listen, which addresses the
 * clients are configured with, and which TLS files they use. The deployed values only fill in what nothing reveals.
 */
export class ClientRoutes {
  readonly #sources: NodeSources<ListenerSource>;
  /** The databases of the last call of `addClientAddresses`. */
  #databases: readonly DatabaseView[] = [];
  #lastRemotesJson: string | null = null;

  /** @param listConfiguredRemotes returns the remotes of all known clients of a database */
  constructor(
    private readonly lab: ObservedLab,
    private readonly ovn: OvnSources,
    private readonly listConfiguredRemotes: (id: DatabaseId) => readonly string[],
  ) {
    const databases = ovn.databases.filter(({ id }) => id !== 'cluster');
    this.#sources = lab.openSources(
      (options) => new ListenerSource(options, databases),
      ({ node }) => ovn.isChassisOnly?.(node) !== true,
    );
  }

  /** Reads soon where a node's servers listen, because a client has failed to reach one. */
  readonly refresh = (node: string): void => this.#sources.get(node)?.refresh();

  /** Returns the TLS files of a client on this node, or null if it has none. */
  readonly getTlsFiles = (node: string): TlsFiles | null => {
    const { clients } = this.ovn;
    const deployed = clients?.getTlsFiles(node) ?? null;
    // Where each program has its own certificate, that of a daemon says nothing about the node's other clients.
    if (clients?.getServerCertificatePath !== undefined) return deployed;
    return this.#sources.get(node)?.clientTlsFiles ?? deployed;
  };

  /** Sets each replica's `clientAddress`, and the database's `ports`, to what was observed. */
  addClientAddresses(databases: readonly DatabaseView[]): readonly DatabaseView[] {
    const remotes = { nb: this.listConfiguredRemotes('nb'), sb: this.listConfiguredRemotes('sb') };
    // Whoever reconfigures the clients has probably changed the servers too.
    const remotesJson = JSON.stringify([...new Set([...remotes.nb, ...remotes.sb])].toSorted());
    if (remotesJson !== (this.#lastRemotesJson ?? remotesJson) && this.lab.getSettledMs() > 0)
      for (const source of this.#sources.all) source.refresh();
    this.#lastRemotesJson = remotesJson;
    this.#databases = databases.map((database) =>
      database.id === 'nb' || database.id === 'sb'
        ? this.#addAddresses(
            database,
            database.id,
            remotes[database.id].flatMap((remote) => parseEndpoint(resolveNodeName(this.lab.nodes, remote)) ?? []),
          )
        : database,
    );
    return this.#databases;
  }

  /** Returns the `clientAddress` of a node's server. */
  getServerAddress(id: DatabaseId, node: string): string | undefined {
    const database = this.#databases.find((one) => one.id === id);
    return database?.replicas.find((replica) => replica.node === node && replica.kind !== 'none')?.clientAddress;
  }

  /** Resolves a client's remotes to its paths to the servers. Returns null if that cannot be determined. */
  resolveRemotes(clientNode: string, id: DatabaseId, remotes: readonly string[]): readonly RemotePath[] | null {
    const { socket = '', name = '' } = this.ovn.databases.find((database) => database.id === id) ?? {};
    return resolveRemotes(remotes, {
      clientNode,
      socketPath: socket,
      resolveHostName: (node, remote) =>
        resolveNodeName(this.lab.nodes, remote).replace(
          /(?<=^(?:tcp|ssl):)[a-z][^:]*/i,
          (host) => this.#sources.get(node)?.lookUpHost(host) ?? host,
        ),
      findRelaySources: (node, portOrPath) => this.#sources.get(node)?.findRelaySources(name, portOrPath) ?? null,
      findNodeByAddress: (host) => this.lab.nodes.findNameByAddress(host),
      hasSharedAddress: this.ovn.getDeployedSharedAddress !== undefined,
      getPortUse: (node, endpoint) => this.#getPortUse(id, node, endpoint),
    });
  }

  /** Returns a notice for each database that no client can test, because it needs TLS files that are unknown. */
  listUntestedWarnings(): readonly Warning[] {
    if (this.lab.nodes.runningNames.some((node) => this.getTlsFiles(node) !== null)) return [];
    return this.#databases.flatMap((database): readonly Warning[] => {
      const address = findClientAddress(database);
      if (address?.startsWith('ssl:') !== true) return [];
      return [
        {
          code: 'client/untested',
          message: `Quorate cannot test whether clients can use ${database.title}. ${address} needs TLS, and no ovn-northd or ovn-controller has a key and a certificate in its arguments.`,
          subjects: [address],
          database: database.id,
          informational: true,
          // In a new cluster, the clients are started after the servers.
          unfinished: true,
        },
      ];
    });
  }

  #addAddresses(database: DatabaseView, id: DatabaseId, configured: readonly Endpoint[]): DatabaseView {
    const { nodes } = this.lab;
    const { leader } = getQuorum(database);
    const routes = new Map(
      database.replicas.flatMap(({ node }): readonly [string, ServerRoute][] => {
        const host = findNodeAddress(nodes.findByName(node), 'mgmt');
        if (host === null || this.ovn.isChassisOnly?.(node) === true) return [];
        const served = this.#listServed(id, node)?.filter((endpoint) => !isLoopback(endpoint.host)) ?? [];
        const onThisNode = configured.filter((endpoint) => nodes.findNameByAddress(endpoint.host) === node);
        return [[node, { host, served, configured: onThisNode }]];
      }),
    );
    const shared = this.#chooseSharedEndpoint(id, configured, routes.get(leader ?? ''));
    const chooseEndpoint = (node: string) => {
      const route = routes.get(node);
      const isFirstReadPending = nodes.getState(node) === 'running' && this.#sources.get(node)?.asking !== false;
      if (route === undefined || isFirstReadPending) return null;
      const protocol = this.ovn.clients?.getTlsFiles(node) == null ? 'tcp' : 'ssl';
      const deployed = { protocol, port: database.ports?.clients ?? 0 };
      return shared ?? chooseServerEndpoint(route, [...routes.values()], deployed);
    };
    const replicas = database.replicas.map((replica) => {
      const endpoint = chooseEndpoint(replica.node);
      return endpoint === null ? replica : { ...replica, clientAddress: formatEndpoint(endpoint) };
    });
    const port = parseEndpoint(findClientAddress({ replicas }) ?? '')?.port;
    if (port === undefined || database.ports === undefined) return { ...database, replicas };
    // A backup connects to the active server as a client.
    const peers = hasElections(database) ? database.ports.peers : port;
    return { ...database, replicas, ports: { peers, clients: port } };
  }

  /**
   * Chooses the one address of all servers, if the recipe has one: the one that most clients have, or else a virtual IP
   * address on which the active server listens.
   */
  #chooseSharedEndpoint(id: DatabaseId, configured: readonly Endpoint[], active?: ServerRoute): Endpoint | null {
    if (this.ovn.getDeployedSharedAddress === undefined) return null;
    const isShared = ({ host }: Endpoint) => !isLoopback(host) && this.lab.nodes.findNameByAddress(host) === null;
    return (
      findMostCommonEndpoint(configured.filter(isShared)) ??
      active?.served.find(isShared) ??
      parseEndpoint(this.ovn.getDeployedSharedAddress(id) ?? '')
    );
  }

  /** Lists the endpoints of a node's server, or returns null if they are unknown. */
  #listServed(id: string, node: string): readonly Endpoint[] | null {
    const host = findNodeAddress(this.lab.nodes.findByName(node), 'mgmt');
    return host === null ? null : (this.#sources.get(node)?.listEndpoints(id, host) ?? null);
  }

  #getPortUse(id: DatabaseId, node: string, { protocol, port }: Endpoint): PortUse {
    const findReplica = ({ replicas }: DatabaseView) => replicas.find((replica) => replica.node === node);
    const served = this.#listServed(id, node);
    // A server that does not listen where it ought to has a warning of its own, so its clients are not blamed.
    const expected = parseEndpoint(this.getServerAddress(id, node) ?? '') ?? [];
    const own = [served ?? [], expected].flat();
    if (own.some((one) => one.port === port && one.protocol === protocol)) return 'database';
    const raftEndpoints = this.#databases.flatMap((one) => parseEndpoint(findReplica(one)?.address ?? '') ?? []);
    const known = [...(served ?? []), ...(this.#listServed(id === 'nb' ? 'sb' : 'nb', node) ?? []), ...raftEndpoints];
    if (known.some((one) => one.port === port)) return 'none';
    // A server that is down cannot tell, so the clients' setting is believed.
    if (served === null && this.getServerAddress(id, node) !== undefined) return 'database';
    // Another program may pass the connection on, as a relay or a proxy does.
    const isOpen = this.#sources.get(node)?.running?.listeners.some((listener) => listener.port === port);
    return isOpen === false ? 'none' : 'unknown';
  }
}
