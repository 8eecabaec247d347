import type { DatabaseView } from '../../../shared/model/database.ts';
import type { KnownServer, Replica } from '../../../shared/model/replica.ts';
import {
  findFollowedLeader,
  isAway,
  isMonitorMinority,
  storesMembership,
} from '../../../shared/verdict/stale-membership.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import { resolveCommandInput } from '../steps/command-input.ts';
import { resolveArguments, type NodeCommand, type NodeCommandResult, type Operator } from '../steps/step.ts';
import { createUnrecordedOperator } from '../steps/unrecorded-operator.ts';
import { tryRead } from '../../lib/try-read.ts';

/** The replica whose files a {@link StoredMembershipReader} reads. */
export interface StoredMembershipRequest {
  readonly databaseId: string;
  readonly replica: Replica;
  /** Whether the replica's node runs, so that commands can read its files in place. */
  readonly isNodeRunning: boolean;
  /** Reads a binary file of the replica's node. Returns null if there is no such file. */
  readonly readBytes: (path: string) => Promise<Uint8Array | null>;
  /**
   * Runs a command that only needs the programs of the lab's image: in any running node, or else in a temporary
   * container. Returns null if neither is possible.
   */
  readonly runAnywhere: (command: NodeCommand) => Promise<NodeCommandResult | null>;
}

/** A member list as a product stores it. A server's `node` is only needed if its address does not show it. */
export interface MembershipOnDisk {
  readonly clusterId: string | null;
  readonly servers: readonly (Omit<KnownServer, 'node'> & { readonly node?: string })[];
  /** For a monitor: the address that it takes for the primary, and the term of that choice. */
  readonly primary?: { readonly address: string; readonly term: number };
}

/**
 * Reads from a server's files which cluster it would start in. The node may be stopped. Returns `none` if the server
 * has never been a member, or has lost its files.
 * @throws LabError if the engine cannot read the files
 */
export type StoredMembershipReader = (
  operator: Operator,
  request: StoredMembershipRequest,
) => Promise<MembershipOnDisk | 'none' | 'unreadable'>;

type Stored = NonNullable<Replica['stored']>;

/** How long a node that hangs may delay the comparison. */
const readTimeoutMs = 8000;

/**
 * Lists the replicas whose files show whether the absent servers of a database still belong to it. A follower is left
 * out, since it has the member list of its leader.
 */
export function listReplicasToRead(database: DatabaseView): readonly Replica[] {
  if (isMonitorMinority(database)) return database.replicas.filter((replica) => !replica.answers && isAway(replica));
  if (!storesMembership(database) || database.replicas.length < 2 || !database.replicas.some(isAway)) return [];
  return database.replicas.filter((replica) =>
    replica.answers
      ? (replica.votes !== false || replica.foreign === true) && findFollowedLeader(database, replica) === undefined
      : isAway(replica),
  );
}

/** Reads what one server has stored about its cluster, and names the nodes in its member list. */
export async function readStoredMembership(
  engine: NodeAccess,
  read: StoredMembershipReader,
  nodes: readonly FoundNode[],
  { databaseId, replica }: Pick<StoredMembershipRequest, 'databaseId' | 'replica'>,
): Promise<Stored> {
  const container = nodes.find(({ node }) => node === replica.node);
  if (container === undefined || container.state === 'created') return 'none';
  const signal = AbortSignal.timeout(readTimeoutMs);
  const operator = createUnrecordedOperator(engine, { nodes }, signal);
  const runAnywhere = async (command: NodeCommand) => {
    const runner = nodes.find(({ state }) => state === 'running');
    if (runner !== undefined) return operator.attempt({ ...command, node: runner.node });
    const options = { timeoutMs: readTimeoutMs, signal, ...resolveCommandInput(command) };
    return (await engine.execInImage?.(container.id, resolveArguments(command.words, new Map()), options)) ?? null;
  };
  const readBytes = (path: string) => engine.copyFrom(container.id, path);
  const request = { databaseId, replica, isNodeRunning: container.state === 'running', readBytes, runAnywhere };
  // The engine's reads of files take no signal.
  const timeout = new Promise<undefined>((resolve) => signal.addEventListener('abort', () => resolve(undefined)));
  const stored = await Promise.race([tryRead(read(operator, request)), timeout]);
  if (typeof stored !== 'object') return stored ?? 'unreadable';
  const servers = stored.servers.map((server) => ({ ...server, node: server.node ?? findNode(server.address, nodes) }));
  const isOwnEntryUncertain =
    servers.every(({ node }) => node !== replica.node) && servers.some(({ node }) => node === null);
  if (isOwnEntryUncertain) return 'unreadable';
  const { clusterId, primary } = stored;
  return {
    clusterId,
    servers,
    ...(primary && { primary: { node: findNode(primary.address, nodes), term: primary.term } }),
  };
}

/** Returns the databases with `stored` on each replica that needs it. What they already have is not read again. */
export function withStoredMemberships(
  engine: NodeAccess,
  read: StoredMembershipReader,
  nodes: readonly FoundNode[],
  databases: readonly DatabaseView[],
): Promise<readonly DatabaseView[]> {
  return Promise.all(
    databases.map(async (database) => {
      const missing = listReplicasToRead(database).filter(({ stored }) => stored === undefined);
      const replicas = database.replicas.map(async (replica) =>
        missing.includes(replica)
          ? {
              ...replica,
              stored: await readStoredMembership(engine, read, nodes, { databaseId: database.id, replica }),
            }
          : replica,
      );
      return { ...database, replicas: await Promise.all(replicas) };
    }),
  );
}

/** Finds the node in an address such as `ssl:172.28.31.12:6643` or `http://node-2:2380`. */
function findNode(address: string, nodes: readonly FoundNode[]): string | null {
  const ip = /(?<![\w.])\d+\.\d+\.\d+\.\d+(?![\w.])/.exec(address)?.[0];
  if (ip === undefined) return /\bnode-\d+\b/.exec(address)?.[0] ?? null;
  return nodes.find((node) => [...getLabelledAddresses(node).values()].includes(ip))?.node ?? null;
}
