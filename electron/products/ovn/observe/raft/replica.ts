import type { Impairment, Replica, ReplicaKind } from '../../../../../shared/model/replica.ts';
import type { NodeState } from '../../../../../shared/model/node.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { parseRaftHost } from '../../../../engines/nodes/addresses.ts';
import type { ClusterStatus } from './cluster-status.ts';
import type { ServerRow } from '../ovsdb/server-row.ts';

/** Everything that is known about one Raft server, i.e. one database on one node. */
export interface RaftReplicaFacts {
  readonly node: string;
  /** The node's state, as the engine reports it. */
  readonly nodeState: NodeState;
  /** The node's addresses on networks from which the engine has disconnected it. */
  readonly disconnectedAddresses: readonly string[];
  readonly answers: boolean;
  /** Whether the first response is still outstanding, and nothing has failed. */
  readonly asking: boolean;
  /** Whether no server listens on the socket. */
  readonly isSocketClosed: boolean;
  /** Whether any source on the node responds. */
  readonly nodeAnswers: boolean;
  readonly lastAnswerAt: Millis | null;
  /**
   * The database's row in the server's built-in database `_Server`, which the server pushes. If the server is down,
   * this is the last known row. Null if there is none. Its `model` is `clustered` for a Raft member, and otherwise
   * `relay` or `standalone`: such a server has a copy, but no vote.
   */
  readonly serverRow: ServerRow | null;
  /** The server's last `cluster/status`, which is polled. */
  readonly clusterStatus: ClusterStatus | null;
  /**
   * Whether the node should have a server, because it has a database file or the list of members says so. Null while
   * unknown.
   */
  readonly isServerExpected: boolean | null;
  readonly impaired: Impairment | null;
  /** Whether the server reports `unknown cluster`, i.e. has left its cluster. */
  readonly hasLeftCluster: boolean;
  /**
   * The node's role in MicroOVN's list of members, e.g. `spare`, or `PENDING` for a member that has just joined. Null
   * if there is no list.
   */
  readonly memberRole: string | null;
  /** Returns the lab's node that has this Raft address. */
  readonly findNodeByAddress: (address: string) => string | null;
}

/**
 * Combines the facts about a Raft server into the `Replica` that Quorate shows. If the server does not respond, the
 * replica has the last known values, and its `kind` gives the reason.
 */
export function buildRaftReplica(facts: RaftReplicaFacts): Replica {
  const { node, serverRow, clusterStatus, answers } = facts;
  const servers = (clusterStatus?.servers ?? []).map(({ id, address }) => ({
    id,
    address,
    node: facts.findNodeByAddress(address),
  }));
  const findNodeOfServer = (id: string | null) => {
    // `cluster/status` names the server itself as `self`, and any other by its id.
    if (id === 'self') return node;
    return servers.find((server) => server.id === id)?.node ?? null;
  };
  const hasReplica = serverRow !== null && !facts.hasLeftCluster;
  const address = clusterStatus?.address ?? null;
  const isCut = address !== null && facts.disconnectedAddresses.includes(parseRaftHost(address));
  return {
    node,
    kind: getKind(facts),
    role: getRole(facts),
    status: facts.hasLeftCluster ? 'not in the cluster' : (clusterStatus?.status ?? null),
    connected: hasReplica ? serverRow.connected : null,
    leads: hasReplica ? serverRow.leads : null,
    votes: hasReplica ? serverRow.model === 'clustered' && !isJoining(facts) : null,
    term: clusterStatus?.term ?? null,
    index: serverRow?.index ?? null,
    leader: hasReplica && serverRow.leads ? node : findNodeOfServer(clusterStatus?.leader ?? null),
    vote: findNodeOfServer(clusterStatus?.vote ?? null),
    serverId: clusterStatus?.serverId ?? serverRow?.serverId ?? null,
    clusterId: clusterStatus?.clusterId ?? serverRow?.clusterId ?? null,
    address,
    log: clusterStatus?.log ?? null,
    notCommitted: clusterStatus?.notCommitted ?? null,
    connections: clusterStatus?.connections ?? [],
    ...(clusterStatus === null || clusterStatus.servers.length === 0
      ? {}
      : { peers: listConnectedServerIds(clusterStatus) }),
    servers,
    source: '_Server and ovn-appctl cluster/status',
    observedAt: facts.lastAnswerAt,
    answers,
    ...(isCut ? { cut: true as const } : {}),
    // If the node is cut off, that explains any impairment, and nothing else needs to be repaired.
    ...(facts.impaired === null || isCut ? {} : { impaired: facts.impaired }),
    ...(facts.asking ? { asking: true as const } : {}),
  };
}

/** Lists the ids of the servers with a working connection: `->03a5` and `<-03a5` work, `(->03a5)` does not. */
function listConnectedServerIds({ connections }: ClusterStatus): string[] {
  return [...new Set(connections.filter((token) => !token.startsWith('(')).map((token) => token.slice(2)))];
}

/**
 * Returns the role as OVSDB prints it, except that a `relay` gets MicroOVN's term `stand-by`. If the row of `_Server`
 * contradicts the status, the row wins because it is newer.
 */
function getRole({ serverRow, clusterStatus, answers, hasLeftCluster, memberRole }: RaftReplicaFacts): string | null {
  // A server without a replica has no role. If it does not respond, its role in the list of members is shown.
  if (serverRow === null || hasLeftCluster) return answers ? null : memberRole;
  if (serverRow.model === 'relay') return 'stand-by';
  if (serverRow.model !== 'clustered') return serverRow.model;
  if (serverRow.leads) return 'leader';
  // The row says that the server does not lead, so a status that still says `leader` is out of date.
  return clusterStatus?.role === 'leader' ? null : (clusterStatus?.role ?? null);
}

/**
 * Classifies a replica: by the node's state if the node does not run, by the reason if the server does not respond, and
 * otherwise by the server's role. The kind `none` means that the node has no replica.
 */
function getKind(facts: RaftReplicaFacts): ReplicaKind {
  const { nodeState, answers, serverRow, clusterStatus, hasLeftCluster } = facts;
  if (nodeState === 'paused') return 'frozen';
  if (nodeState === 'stopped' || nodeState === 'gone') return 'gone';
  if (nodeState !== 'running') return 'unknown';
  if (!answers) return getKindWithoutResponse(facts);
  if (serverRow === null || hasLeftCluster) return 'none';
  if (serverRow.model !== 'clustered') return 'standby';
  if (serverRow.leads) return 'leader';
  if (isJoining(facts)) return 'joining';
  return clusterStatus?.role === 'candidate' ? 'candidate' : 'voter';
}

/**
 * Classifies a server that does not respond although its node runs: it may hang, be absent by design, or be stopped.
 */
function getKindWithoutResponse(facts: RaftReplicaFacts): ReplicaKind {
  const { nodeAnswers, isSocketClosed, memberRole, serverRow, isServerExpected, hasLeftCluster } = facts;
  const isCertainlyAbsent = nodeAnswers && isSocketClosed;
  if (!isCertainlyAbsent) return 'unknown';
  if (memberRole === 'spare') return 'spare';
  if (memberRole === 'PENDING') return 'joining';
  // A server that was ever seen here would have left its last known row.
  const neverHadServer = serverRow === null && isServerExpected !== true;
  return neverHadServer || hasLeftCluster ? 'none' : 'stopped';
}

/**
 * Whether the server is still joining: its status is `joining cluster`, or, without a status, its log is still empty.
 */
function isJoining({ serverRow, clusterStatus }: RaftReplicaFacts): boolean {
  if (clusterStatus !== null && clusterStatus.status !== null) return clusterStatus.status.startsWith('joining');
  return serverRow !== null && !serverRow.connected && serverRow.index === null;
}
