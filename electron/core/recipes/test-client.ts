import type { Millis } from '../../../shared/model/observed.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { ExecOptions, ExecResult } from '../../engines/node-access.ts';
import type { LabSubnets } from '../../engines/subnets.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';

/** How long a client waits for the first response of a server, and for each later one. */
export const clientTimeoutsMs = { greeting: 3000, request: 2000 } as const;

export type ClientTimeouts = Readonly<Record<keyof typeof clientTimeoutsMs, number>>;

/** Returns a client's timeouts, scaled by its timeout factor, which is raised while links are slow. */
export const getClientTimeouts = ({ timeoutFactor = 1 }: Pick<ClientNode, 'timeoutFactor'>): ClientTimeouts => ({
  greeting: clientTimeoutsMs.greeting * timeoutFactor,
  request: clientTimeoutsMs.request * timeoutFactor,
});

/** The node that a test client runs on. Any number of nodes can have one. */
export interface ClientNode {
  readonly request: LabRequest;
  readonly subnets: LabSubnets;
  /** Nodes with a replica of the database, sorted by name. */
  readonly replicaNodes: readonly string[];
  /** The observed `Replica.address` of these nodes. A node is missing if its address is not known. */
  readonly replicaAddresses?: ReadonlyMap<string, string>;
  /** The observed `Replica.clientAddress` of these nodes, where it is known. */
  readonly clientAddresses?: ReadonlyMap<string, string>;
  readonly node: string;
  /** Opens connections from this node. */
  readonly sockets: NodeSockets;
  /**
   * Runs a command in any node of the lab. Slow nodes get more time.
   * @throws LabError 'node/not-running' | 'engine/*'
   */
  readonly exec: (node: string, argv: readonly string[], options: ExecOptions) => Promise<ExecResult>;
  /** Multiplies the client's timeouts. Default 1. */
  readonly timeoutFactor?: number;
}

/** An address that clients write to. `node` is null if the address moves between nodes. */
export interface ServerEndpoint {
  /** E.g. `tcp:172.28.31.11:6641`. */
  readonly address: string;
  readonly node: string | null;
}

/** Writes to a product with the addresses, login and certificates of its clients. */
export interface TestClient {
  /** All servers that could accept writes, or the one address that clients know. */
  readonly addresses: readonly ServerEndpoint[];
  /**
   * The server on the client's own node, by a route that needs no network. This matters while the node is cut: it has
   * lost its address, but its server can still accept writes. Default: the node's entry in `addresses`.
   */
  readonly localEndpoint?: ServerEndpoint;
  /** If set, the client gets fewer requests, and a drill only reads from the servers with the role `copy`. */
  readonly startsProcessPerRequest?: true;
  /** Starts to connect. Reports no event before it has returned. */
  connect(remote: ServerEndpoint, events: ConnectionEvents): TestConnection;
  /**
   * Arranges for the node to remove these series if Quorate is killed. If this is missing, the next drill removes them.
   */
  cleanUpIfKilled?(series: readonly string[]): void;
}

/**
 * What a server is to a test client:
 * - `leader`, `follower`: a member of a cluster that reports whether it leads. Only the leader gets writes.
 * - `forwarder`: a member of a cluster that passes writes on to a leader, without saying which member that is.
 * - `copy`: a replica that is only read, and says nothing about who leads.
 * - `standalone`: a server that gets writes, and refuses them unless it is the active server.
 */
export type ServerRole = 'leader' | 'follower' | 'forwarder' | 'copy' | 'standalone';

/** The callbacks through which a {@link TestConnection} reports its state. */
export interface ConnectionEvents {
  /** The server has responded for the first time, or its role has changed. Null: it does not have the database. */
  onRole(role: ServerRole | null): void;
  /**
   * Called before the next data is delivered, with the time at which that data arrived in the node, or null if that is
   * unknown. The listener's own clock would not do, since this process may handle the data late.
   */
  onArrival(at: Millis | null): void;
  /** The connection broke, or could not be opened. */
  onEnded(): void;
}

/**
 * A test client's connection to one server. Each write is a record of its own, so that lost writes can be identified.
 * The name of a series consists of lower-case letters, digits and dots.
 *
 * A request has one of three outcomes:
 * - The method returns: the server has acknowledged the request.
 * - It throws LabError 'source/unreadable': the server has refused the request. The error has the server's message.
 * - It throws LabError 'source/silent': the outcome is unknown, and the server may still commit the request.
 */
export interface TestConnection {
  /** Writes the marker record that enables writes to a series. The marker may already exist. */
  registerSeries(series: string): Promise<void>;
  /**
   * Writes one record, but only if the server has the marker of the series. The clean-up removes the marker, so a
   * paused server that resumes afterwards refuses the writes that are still in its input buffer.
   * @returns false if the marker is missing
   */
  write(series: string, writeNumber: number): Promise<boolean>;
  /** Whether this server has a write. */
  hasWrite(series: string, writeNumber: number): Promise<boolean>;
  /** Returns the numbers of all writes on this server, by series. A series with only its marker has an empty set. */
  readAllRows(): Promise<ReadonlyMap<string, ReadonlySet<number>>>;
  /** Removes everything that these series have written. They need not exist. */
  cleanUp(series: readonly string[]): Promise<void>;
  close(): void;
}

/**
 * Groups the write numbers of records by series.
 * @param records pairs of a series and a write number. A record whose second value is not an integer is the marker of
 *   its series
 */
export function groupBySeries(
  records: readonly (readonly [string, unknown])[],
): ReadonlyMap<string, ReadonlySet<number>> {
  const numbersBySeries = new Map<string, Set<number>>();
  for (const [series, writeNumber] of records) {
    const numbers = numbersBySeries.get(series) ?? new Set();
    if (Number.isInteger(Number(writeNumber))) numbers.add(Number(writeNumber));
    numbersBySeries.set(series, numbers);
  }
  return numbersBySeries;
}
