import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import { markForeignReplicas } from '../../../../shared/verdict/foreign.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { listDetachedAddresses, parseRaftHost, getLabelledAddresses } from '../../../engines/nodes/addresses.ts';
import type { DaemonSource } from './daemon-source.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import type { RaftNode } from './raft-node.ts';
import { buildDqliteReplica, type FormerMember } from './replica.ts';
import { getCellText, type SqlResultRow } from './sql-results.ts';

/**
 * A Raft server only counts as a former member after it has had no row in the table `nodes` for this long. Until then
 * it may be joining or leaving: the rows are read every two seconds.
 */
const missingRowGraceMs = 5000;

/** The value of the column `state` in the table `nodes` while a member's join is not complete. */
const pendingJoinState = 1;

/** What the daemon of a node reports about its dqlite server. */
export type DaemonFacts = Pick<
  DaemonSource,
  | 'answers'
  | 'hasNoListener'
  | 'isDatabaseResponsive'
  | 'lastAnswerAt'
  | 'address'
  | 'raftServers'
  | 'ownRaftServer'
  | 'dqliteStatus'
  | 'raftMetadata'
>;

/** A node of the lab and its daemon. */
export interface LxdServer {
  readonly node: FoundNode;
  /** Whether the node's API responds. */
  readonly api: Observed;
  /** The daemon's report, or null if the node has not run since the observation began. */
  readonly daemon: DaemonFacts | null;
}

export interface DqliteDatabaseFacts {
  readonly servers: readonly LxdServer[];
  /** The rows of the table `nodes`, one for each member, or null while they are unknown. */
  readonly memberRows: readonly SqlResultRow[] | null;
  /** Returns whether the named condition has persisted for the given number of milliseconds. */
  readonly hasPersisted: HasPersisted;
  readonly databaseInfo: Omit<DatabaseView, 'replicas'>;
}

/**
 * Finds the lab node with this address: the one that reports it as its own, or else the one that was created with it.
 */
export function findLxdNodeByAddress(servers: readonly LxdServer[], address: string): string | null {
  const host = parseRaftHost(address);
  const serverReportingAddress = servers.find(({ daemon }) => daemon?.address === address);
  const server =
    serverReportingAddress ?? servers.find(({ node }) => [...getLabelledAddresses(node).values()].includes(host));
  return server?.node.node ?? null;
}

const isCut = (node: FoundNode): boolean => listDetachedAddresses(node).length > 0;

/** Whether this server is the leader according to its own dqlite, which notices when it loses the majority. */
export function isDqliteLeader({
  dqliteStatus,
  ownRaftServer,
}: Pick<DaemonFacts, 'dqliteStatus' | 'ownRaftServer'>): boolean {
  return dqliteStatus !== null && ownRaftServer !== null && dqliteStatus.leader === ownRaftServer.address;
}

/**
 * Returns the foreign nodes: those whose servers lead or follow another cluster, e.g. after a reinstallation. dqlite
 * has no cluster ID, so clusters are told apart by their lists of servers. The leader with the longest list is taken as
 * that of the lab's cluster. Another leader is foreign if either of the two does not list the other.
 */
export function listForeignLxdNodes(servers: readonly LxdServer[]): readonly string[] {
  const respondingServers = servers.flatMap(({ node, daemon }) =>
    node.state === 'running' && daemon?.answers === true ? [{ node, daemon }] : [],
  );
  const connectedLeaders = respondingServers
    .filter(({ node, daemon }) => isDqliteLeader(daemon) && !isCut(node))
    .map(({ daemon }) => daemon);
  const [labLeader, ...otherLeaders] = connectedLeaders.toSorted(
    (a, b) => (b.raftServers?.length ?? 0) - (a.raftServers?.length ?? 0),
  );
  if (labLeader === undefined) return [];

  const foreignLeaderAddresses = otherLeaders
    .filter((otherLeader) => doesNotList(otherLeader, labLeader) || doesNotList(labLeader, otherLeader))
    .map(({ ownRaftServer }) => ownRaftServer?.address);
  // A follower of the lab's cluster can still name a reinstalled node as its leader, so a follower only counts as
  // foreign if it does not list the lab's leader.
  return respondingServers
    .filter(
      ({ daemon }) =>
        daemon !== labLeader &&
        foreignLeaderAddresses.includes(daemon.dqliteStatus?.leader ?? '') &&
        (isDqliteLeader(daemon) || doesNotList(daemon, labLeader)),
    )
    .map(({ node }) => node.node);
}

/** Whether `other` is missing from the list of Raft servers that `daemon` has. False while that list is unknown. */
function doesNotList(daemon: DaemonFacts, other: DaemonFacts): boolean {
  return daemon.raftServers?.every(({ address }) => address !== other.ownRaftServer?.address) === true;
}

/** Returns the Raft servers according to the leader, or null if there is no leader. */
export function findLeaderServerList(servers: readonly LxdServer[]): readonly RaftNode[] | null {
  const foreignNodes = listForeignLxdNodes(servers);
  // A cut leader may not have noticed yet that it was replaced. So sort the nodes by the number of networks from which
  // they are cut, and take the first that claims to lead.
  const leader = servers
    .filter(({ node }) => node.state === 'running' && !foreignNodes.includes(node.node))
    .toSorted((a, b) => listDetachedAddresses(a.node).length - listDetachedAddresses(b.node).length)
    .find(({ daemon }) => daemon !== null && isDqliteLeader(daemon));
  return leader?.daemon?.raftServers ?? null;
}

/**
 * Builds the view of the dqlite database, with one replica for each node. There are three sources:
 * - what each dqlite server reports about itself, which can be outdated;
 * - the leader's list of Raft servers, which takes precedence;
 * - the table `nodes` of the global database, which has one row for each member.
 */
export function buildDqliteDatabaseView({
  servers,
  memberRows,
  hasPersisted,
  databaseInfo,
}: DqliteDatabaseFacts): DatabaseView {
  const leaderServerList = findLeaderServerList(servers);
  const foreignNodes = listForeignLxdNodes(servers);
  const cluster: ClusterFacts = { servers, memberRows, hasPersisted, leaderServerList, foreignNodes };
  const view: DatabaseView = { ...databaseInfo, replicas: servers.map((server) => buildReplica(server, cluster)) };
  return markForeignReplicas(view, foreignNodes);
}

/** What is known about the whole cluster while its replicas are built. */
interface ClusterFacts extends Omit<DqliteDatabaseFacts, 'databaseInfo'> {
  readonly leaderServerList: readonly RaftNode[] | null;
  readonly foreignNodes: readonly string[];
}

/**
 * Builds the replica of one node. Its *entry* is its address and role in a list of Raft servers. The leader's entry is
 * preferred to its own, because a server that was demoted while it was down may not know it yet. That does not apply
 * to a foreign server, which belongs to another cluster.
 */
function buildReplica({ node, api, daemon }: LxdServer, cluster: ClusterFacts): Replica {
  const { servers, leaderServerList, foreignNodes } = cluster;
  const ownEntry = daemon?.ownRaftServer ?? null;
  const leaderEntry =
    leaderServerList?.find(({ address }) => findLxdNodeByAddress(servers, address) === node.node) ?? null;
  const isForeign = foreignNodes.includes(node.node);
  const formerMemberKind = isForeign ? null : classifyFormerMember(node.node, ownEntry, leaderEntry, cluster);
  // Normally the database's own response counts, because the daemon's API can be down while the database works, e.g.
  // during its start. A cut node has lost the address at which its database is polled, so there the daemon's counts.
  const isResponsive = isCut(node) ? daemon?.answers : daemon?.isDatabaseResponsive;
  return buildDqliteReplica({
    node: node.node,
    state: node.state,
    detachedAddresses: listDetachedAddresses(node),
    answers: node.state === 'running' && isResponsive === true,
    ...(daemon?.hasNoListener === true && { isDaemonStopped: true }),
    asking: api.asking === true,
    lastAnswerAt: daemon?.lastAnswerAt ?? null,
    raftServers: daemon?.raftServers ?? null,
    ownRaftEntry: isForeign ? ownEntry : (leaderEntry ?? ownEntry),
    dqliteStatus: daemon?.dqliteStatus ?? null,
    electionState: daemon?.raftMetadata ?? null,
    ...(formerMemberKind === null ? {} : { formerMemberKind }),
    isJoinPending: isJoinPending(node.node, cluster),
    findNodeByAddress: (address) => findLxdNodeByAddress(servers, address),
  });
}

/**
 * A former member is a Raft server that has had no member row for a while. It is a 'leftover' if the leader still lists
 * it, and 'removed' if only the server itself does. Returns null for a member, and while that is unknown.
 */
function classifyFormerMember(
  name: string,
  ownEntry: RaftNode | null,
  leaderEntry: RaftNode | null,
  { leaderServerList, memberRows, hasPersisted }: ClusterFacts,
): FormerMember | null {
  const entry = leaderEntry ?? ownEntry;
  if (leaderServerList === null || memberRows === null || entry === null) return null;
  const hasMemberRow = memberRows.some((row) => getCellText(row, 'address') === entry.address);
  if (hasMemberRow || !hasPersisted(`${name} has no row`, missingRowGraceMs)) return null;
  return leaderEntry === null ? 'removed' : 'leftover';
}

/** Whether the node's member row, found by name or by address, says that its join is not complete. */
function isJoinPending(name: string, { servers, memberRows }: ClusterFacts): boolean {
  const isRowOfNode = (row: SqlResultRow) =>
    getCellText(row, 'name') === name || findLxdNodeByAddress(servers, getCellText(row, 'address')) === name;
  return memberRows?.some((row) => row['state'] === pendingJoinState && isRowOfNode(row)) === true;
}
