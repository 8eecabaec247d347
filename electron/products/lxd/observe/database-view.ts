import type { DatabaseView } from '../../../../shared/model/database.ts';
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
 * Returns the foreign nodes: those whose servers follow the leader of another cluster, e.g. after a reinstallation.
 * dqlite has no cluster ID, and every first server has the ID 1. So two leaders count as separate clusters if either
 * does not list the other. The leader that lists more servers is taken as that of the lab's cluster.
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
  const doesNotList = (server: DaemonFacts, other: DaemonFacts) =>
    server.raftServers?.every(({ address }) => address !== other.ownRaftServer?.address) === true;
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

/** Returns the Raft servers according to the leader, or null if there is no leader. */
export function findLeaderServerList(servers: readonly LxdServer[]): readonly RaftNode[] | null {
  const foreignNodes = listForeignLxdNodes(servers);
  // Of two servers that claim to lead, prefer the one whose node is not cut.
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
  const hasMemberRow = (address: string) => memberRows?.some((row) => getCellText(row, 'address') === address) === true;
  // A former member is a Raft server that has had no member row for a while. It is a 'leftover' if the leader still
  // lists it, and 'removed' if only the server itself does. The result is null for a member, and while unknown.
  const classifyFormerMember = (
    name: string,
    ownEntry: RaftNode | null,
    leaderEntry: RaftNode | null,
  ): FormerMember | null => {
    const server = leaderEntry ?? ownEntry;
    if (leaderServerList === null || memberRows === null || server === null || hasMemberRow(server.address))
      return null;
    if (!hasPersisted(`${name} has no row`, missingRowGraceMs)) return null;
    return leaderEntry === null ? 'removed' : 'leftover';
  };
  const isRowOfNode = (row: SqlResultRow, name: string) =>
    getCellText(row, 'name') === name || findLxdNodeByAddress(servers, getCellText(row, 'address')) === name;
  const foreignNodes = listForeignLxdNodes(servers);
  const view: DatabaseView = {
    ...databaseInfo,
    replicas: servers.map(({ node, api, daemon }) => {
      const ownEntry = daemon?.ownRaftServer ?? null;
      // Prefer the leader's entry, because a server that was demoted while it was down may not know it yet.
      const leaderEntry =
        leaderServerList?.find(({ address }) => findLxdNodeByAddress(servers, address) === node.node) ?? null;
      const isForeign = foreignNodes.includes(node.node);
      const formerMemberKind = isForeign ? null : classifyFormerMember(node.node, ownEntry, leaderEntry);
      // The daemon's API can be down while its database responds, e.g. during its start, so the database's response
      // counts. On a cut node, the database cannot be polled, because its address is gone. There the daemon's response
      // counts.
      const isResponsive = isCut(node) ? daemon?.answers : daemon?.isDatabaseResponsive;
      return buildDqliteReplica({
        node: node.node,
        state: node.state,
        detachedAddresses: listDetachedAddresses(node),
        answers: node.state === 'running' && isResponsive === true,
        asking: api.asking === true,
        lastAnswerAt: daemon?.lastAnswerAt ?? null,
        raftServers: daemon?.raftServers ?? null,
        ownRaftEntry: isForeign ? ownEntry : (leaderEntry ?? ownEntry),
        dqliteStatus: daemon?.dqliteStatus ?? null,
        electionState: daemon?.raftMetadata ?? null,
        ...(formerMemberKind === null ? {} : { formerMemberKind }),
        isJoinPending:
          memberRows?.some((row) => row['state'] === pendingJoinState && isRowOfNode(row, node.node)) === true,
        findNodeByAddress: (address) => findLxdNodeByAddress(servers, address),
      });
    }),
  };
  return markForeignReplicas(view, foreignNodes);
}
