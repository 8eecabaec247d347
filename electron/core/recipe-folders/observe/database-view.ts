import { createReplica, type KnownServer, type Replica, type ReplicaKind } from '../../../../shared/model/replica.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import { markForeignReplicas } from '../../../../shared/verdict/foreign.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { toObserved } from '../../observers/poll-nodes.ts';
import { toDatabaseInfo } from '../database-info.ts';
import type { FileDatabase, RecipeFile } from '../format/recipe-file.ts';
import { findLeaderNode, findNodeByAddress, findNodeById, type PolledNode } from './find-node.ts';
import { readFollowerStream } from './follower-stream.ts';
import type { StatusFailure } from './query-status.ts';
import { sanitiseScriptText } from '../../../../shared/text/sanitise-script-text.ts';
import type { StatusLine } from './status-line.ts';
import { listReplicatingStandbys } from '../../../../shared/verdict/activity.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';

/** The result of polling one database on one node: the last status line (`report`), and the state of the service. */
export interface NodeStatusResult extends PolledNode {
  readonly failure: StatusFailure | null;
  /** The line from the service's log that best explains why the server is stopped or unresponsive. */
  readonly logQuote: Quote | null;
  /** Whether the service exits after each start, whatever the status script reports in between. */
  readonly isCrashing: boolean;
  /** Whether the node has the marker file of an established member. Null if that is not known yet. */
  readonly hasFinishedSetup: boolean | null;
  /**
   * Whether the server has been seen as a leader or follower since its node started, and is not leaving the cluster.
   */
  readonly hasLedOrFollowed: boolean;
}

/**
 * Combines the status lines of all nodes into the view of one database of a recipe folder. A status line is the JSON
 * that the recipe's status script prints on one node. The database has the kind `majority` (its members vote) or
 * `primary` (one server accepts writes, and standbys replicate from it). Each node first becomes a replica. Then the
 * facts about the whole database are added: the quorum size, an outage, and the numbers of standbys that writes and
 * failovers need.
 */
export function buildFolderDatabaseView(
  file: Pick<RecipeFile, 'databases' | 'founders' | 'timers'>,
  database: FileDatabase,
  polledResults: readonly NodeStatusResult[],
): DatabaseView {
  const nodeResults = database.kind === 'majority' ? treatJoiningAsCandidates(polledResults) : polledResults;
  let view = buildViewOfReplicas(file, database, nodeResults);
  // What a server of another cluster reports is not about this one.
  const foreignNodes = view.replicas.filter(({ foreign }) => foreign).map(({ node }) => node);
  const statuses = nodeResults.flatMap(({ name, answers, report }) =>
    answers && report !== null && !foreignNodes.includes(name) ? [{ ...report, name }] : [],
  );
  if (database.kind === 'majority') view = withQuorumSize(view, statuses);
  const writableServers = listWritableServers(view, database, statuses);
  view = withClientPort(view, [...writableServers, ...statuses]);
  if (database.promotedBy !== null) view = withSuccessorsNeeded(view, statuses);
  view = withFailureTimeout(view, statuses);
  view = withOutage(view, writableServers);
  if (database.kind !== 'primary') return view;
  return markStandbysNeedingMoreFollowers(withFollowersNeeded(view, writableServers), nodeResults);
}

/** The current status line of a responding node, with the name of that node. */
type NodeStatus = StatusLine & { readonly name: string };

/** Builds a view with the replicas, and with what the recipe declares about the database. */
function buildViewOfReplicas(
  file: Pick<RecipeFile, 'databases' | 'founders' | 'timers'>,
  database: FileDatabase,
  nodeResults: readonly NodeStatusResult[],
): DatabaseView {
  const { promotedBy: failoverManager, withoutQuorum } = database;
  // The id of the database whose quorum the failover manager needs in order to promote, if there is one.
  const promotionNeeds = [failoverManager?.needs ?? []].flat();
  // A foreign replica is one that belongs to another cluster.
  return markForeignReplicas({
    ...toDatabaseInfo(database, file),
    electionTimer: null,
    ...(withoutQuorum === null ? {} : { withoutQuorum }),
    ...(failoverManager === null ? {} : { promotedBy: failoverManager.title, promotionNeeds }),
    ...(failoverManager?.followFile == null ? {} : { followFile: failoverManager.followFile }),
    // A manager that chooses the newest standby counts as promoting only standbys that are in sync.
    ...(failoverManager?.choosesNewest === true ? { promotesInSync: true } : {}),
    replicas: nodeResults.map((result) => buildReplica(database, result, nodeResults)),
  });
}

/** Replaces the declared port for clients by that of the first server which reports one. */
function withClientPort(view: DatabaseView, statuses: readonly NodeStatus[]): DatabaseView {
  const { ports } = view;
  const port = statuses.find((status) => status.port !== undefined)?.port;
  if (ports === undefined || port === undefined) return view;
  return { ...view, ports: { ...ports, clients: port, peers: ports.peers === ports.clients ? port : ports.peers } };
}

/** Adds the failure timeout if all servers that report one agree. Otherwise the product decides whose value counts. */
function withFailureTimeout(view: DatabaseView, statuses: readonly NodeStatus[]): DatabaseView {
  const [failureTimeoutMs, otherTimeoutMs] = new Set(statuses.flatMap((status) => status.failureTimeoutMs ?? []));
  return failureTimeoutMs === undefined || otherTimeoutMs !== undefined ? view : { ...view, failureTimeoutMs };
}

/** Adds the quorum size, which status lines and the view both call `needed`, if any server reports it. */
function withQuorumSize(view: DatabaseView, statuses: readonly NodeStatus[]): DatabaseView {
  const reportedSizes = statuses.flatMap((status) => status.needed ?? []);
  const quorumSize = computeQuorumSize(reportedSizes, view);
  return quorumSize === 0 ? view : { ...view, needed: quorumSize };
}

/** Returns the statuses of the servers that accept writes: the leader, or all voters if the database has no leader. */
function listWritableServers(
  view: DatabaseView,
  { leaderless }: FileDatabase,
  statuses: readonly NodeStatus[],
): readonly NodeStatus[] {
  const { leader, voting } = getTally(view);
  return statuses.filter(({ name }) => (leaderless ? voting.includes(name) : name === leader));
}

/**
 * Adds how many standbys must remain for the failover manager to promote one, if that is more than one. Status lines
 * call this number `needsCandidates`.
 */
function withSuccessorsNeeded(view: DatabaseView, statuses: readonly NodeStatus[]): DatabaseView {
  const successorsNeeded = Math.max(1, ...statuses.map((status) => status.needsCandidates ?? 1));
  return successorsNeeded === 1 ? view : { ...view, successorsNeeded };
}

/**
 * Adds an outage if all writable servers report one, i.e. a reason why they refuse clients. That reason is then removed
 * from the replicas, because the headline would otherwise repeat it for each node.
 */
function withOutage(view: DatabaseView, writableServers: readonly NodeStatus[]): DatabaseView {
  const outage = writableServers[0]?.outage;
  if (outage === undefined || writableServers.some((status) => status.outage === undefined)) return view;
  return { ...view, outage: { why: outage }, replicas: view.replicas.map(withoutRefusal) };
}

/** Adds how many standbys the primary needs in order to accept writes, if it needs any. */
function withFollowersNeeded(view: DatabaseView, [primary]: readonly NodeStatus[]): DatabaseView {
  const count = primary?.needsFollowers ?? 0;
  return count === 0 ? view : { ...view, needsFollowers: { count } };
}

/**
 * Returns the quorum size from the sizes that the servers report, or 0 if none reports one. A size is attainable if it
 * does not exceed the number of voters.
 * - If the sizes differ, the largest attainable size counts, since the server that reports it may be the next leader.
 * - A server that reports an unattainable size can vote, but never lead. The quorum must outnumber such servers, so
 *   that it includes a server that can lead.
 * - If no size is attainable, the largest one is returned.
 */
function computeQuorumSize(reportedSizes: readonly number[], view: DatabaseView): number {
  const attainableSizes = reportedSizes.filter((votes) => votes <= getTally(view).voters);
  if (attainableSizes.length === 0) return Math.max(0, ...reportedSizes);
  const unattainableCount = reportedSizes.length - attainableSizes.length;
  return Math.max(...attainableSizes, unattainableCount + 1);
}

/**
 * Marks each standby that would refuse writes after a promotion. Such a standby is configured to need more followers
 * than it would have, and more than the current primary needs.
 */
function markStandbysNeedingMoreFollowers(view: DatabaseView, nodeResults: readonly NodeStatusResult[]): DatabaseView {
  const followersAfterPromotion = listReplicatingStandbys(view).length - 1;
  const replicas = view.replicas.map((replica) => {
    const { node, kind } = replica;
    const followersNeeded = nodeResults.find(({ name }) => name === node)?.report?.needsFollowers ?? 0;
    const followersNeededByPrimary = view.needsFollowers?.count ?? 0;
    if (kind !== 'standby' || followersNeeded <= Math.max(followersAfterPromotion, followersNeededByPrimary))
      return replica;
    return {
      refusesClients: `${node} would refuse writes without ${getRolePhrases(view).formatBackupCount(followersNeeded)}`,
      ...replica,
    };
  });
  return { ...view, replicas };
}

/**
 * If no member is a leader or follower, treats established members that report `joining` as candidates. There is no
 * group for them to join, so they are really voters that have lost their quorum.
 */
function treatJoiningAsCandidates(nodeResults: readonly NodeStatusResult[]): readonly NodeStatusResult[] {
  const mayHaveGroup = nodeResults.some(
    ({ asking, answers, report }) => asking || (answers && ['leader', 'follower'].includes(report?.role ?? '')),
  );
  if (mayHaveGroup) return nodeResults;
  return nodeResults.map((result) =>
    result.hasFinishedSetup === true && result.report?.role === 'joining'
      ? { ...result, report: { ...result.report, role: 'candidate', word: result.report.word ?? 'joining' } }
      : result,
  );
}

/** Returns the kind of a replica whose server is stopped or unresponsive. */
function getAbsentKind(nodeState: NodeStatusResult['state'], isServerStopped: boolean): ReplicaKind {
  if (nodeState === 'paused') return 'frozen';
  if (isServerStopped) return 'stopped';
  return nodeState === 'running' || nodeState === 'unreachable' ? 'unknown' : 'gone';
}

function withoutRefusal(replica: Replica): Replica {
  const { refusesClients, ...otherFields } = replica;
  return refusesClients === undefined ? replica : otherFields;
}

/**
 * Builds one node's replica. The server is either absent (stopped, crashing or unresponsive), not set up (role `none`),
 * or working.
 * @param nodeResults those of all nodes, to resolve the ids and addresses in this node's status line
 */
function buildReplica(
  database: FileDatabase,
  nodeResult: NodeStatusResult,
  nodeResults: readonly NodeStatusResult[],
): Replica {
  const { name: node, report: status } = nodeResult;
  const { ports } = database;
  const peerPort = (ports?.peers === ports?.clients ? status?.port : undefined) ?? ports?.peers;
  const base = {
    ...toObserved('status script', nodeResult),
    node,
    address: peerPort === undefined ? nodeResult.address : `${nodeResult.address}:${peerPort}`,
    ...(nodeResult.disconnectedAddresses.length > 0 ? { cut: true as const } : {}),
  };
  if (!nodeResult.answers || status === null || status.role === 'stopped' || nodeResult.isCrashing)
    return createReplica({ ...base, ...describeAbsentReplica(database, nodeResult, nodeResults), answers: false });
  if (status.role === 'none') return createReplica({ ...base, kind: 'none', votes: false });
  const { role, word: productRoleName, outage, facts } = status;
  const roleName = role === 'leader' || role === 'follower' ? database.words[role] : role;
  return createReplica({
    ...base,
    // The product's own name for the role normally replaces the generic name. But product-independent code recognises a
    // candidate by the role `candidate`, so a candidate has the product's name in `status` instead.
    role: role === 'candidate' ? role : (productRoleName ?? roleName),
    status: role === 'candidate' ? (productRoleName ?? null) : null,
    leads: role === 'leader' && !database.leaderless,
    term: status.term ?? null,
    index: status.index ?? null,
    serverId: status.id ?? null,
    clusterId: status.cluster ?? null,
    ...(status.startedEmpty === true && { startedEmpty: true }),
    ...(outage === undefined ? {} : { refusesClients: `${node} refuses clients: ${outage}` }),
    ...(facts === undefined
      ? {}
      : { facts: Object.entries(facts).map(([label, value]) => ({ label, value: String(value) })) }),
    ...(database.kind === 'majority'
      ? describeMajorityMember(database, node, status, nodeResults)
      : describePrimaryOrStandby(node, status, nodeResults)),
  });
}

/**
 * Describes the replica of a server that is stopped or unresponsive. Its last role is not shown, but what follows from
 * that role is retained: whether it has a vote, or whether it was the primary, since a former primary may return as a
 * second one.
 */
function describeAbsentReplica(
  database: FileDatabase,
  nodeResult: NodeStatusResult,
  nodeResults: readonly NodeStatusResult[],
): Pick<Replica, 'kind'> & Partial<Replica> {
  const { state, report: lastStatus, failure } = nodeResult;
  // An absent server is known to be stopped if its script says so, or if it keeps crashing. Otherwise it is
  // unresponsive.
  const isReportedStopped = nodeResult.answers;
  const isStopped = isReportedStopped || nodeResult.isCrashing;
  const kind = getAbsentKind(state, isStopped);
  const hadVote = state !== 'created' && lastStatus?.role !== 'none' && lastStatus?.role !== 'learner';
  return {
    kind,
    status: describeAbsence(nodeResult, isStopped),
    // Two failures of the script get a flag: the server runs but does not tell its state, or the script printed
    // invalid fields.
    ...((failure?.isRefusal === true || failure?.obstacle !== undefined) && !isStopped ? { refusesStatus: true } : {}),
    ...(failure?.violatesSchema === true && !isStopped ? { hasInvalidStatus: true } : {}),
    // A stopped server that awaits manual recovery can still report its log position from its files.
    ...(isReportedStopped && lastStatus?.role === 'stopped' && database.kind === 'majority'
      ? { index: lastStatus.index ?? null }
      : {}),
    serverId: lastStatus?.id ?? null,
    ...(database.kind === 'majority'
      ? { votes: hadVote }
      : { leads: isAbsentPrimary(nodeResult, kind, nodeResults), term: lastStatus?.term ?? null }),
  };
}

/** Says why a server is absent, e.g. `keeps crashing. Its log: …`. Returns null if no reason is known. */
function describeAbsence({ failure, logQuote, isCrashing }: NodeStatusResult, isStopped: boolean): string | null {
  const logSuffix = logQuote === null ? '' : `. Its log: ${sanitiseScriptText(logQuote.text)}`;
  if (isStopped) return `${isCrashing ? 'keeps crashing' : 'stopped'}${logSuffix}`;
  if (failure === null) return null;
  if (failure.obstacle !== undefined) return `runs, but cannot be queried: ${failure.obstacle}`;
  const errorSuffix = failure.stderrLine === '' ? '' : `: ${failure.stderrLine}`;
  return `the status script ${failure.problem}${errorSuffix}${logSuffix}`;
}

/**
 * Whether an absent server counts as the primary, or null if that is not known. Its last status decides, except that
 * an unresponsive server (kind `unknown`) is the primary as long as a connected standby follows it.
 */
function isAbsentPrimary(
  { name, report: lastStatus }: NodeStatusResult,
  kind: ReplicaKind,
  nodeResults: readonly NodeStatusResult[],
): boolean | null {
  const isFollowed = nodeResults.some(
    ({ answers, report }) => answers && report?.connected === true && findLeaderNode(report, nodeResults) === name,
  );
  if (kind === 'unknown' && isFollowed) return true;
  return lastStatus === null || lastStatus.role === 'stopped' ? null : lastStatus.role === 'leader';
}

/**
 * Returns the replica fields of a responding server in a `majority` database. `members` in its status line is its own
 * list of the cluster's members.
 */
function describeMajorityMember(
  { leaderless }: FileDatabase,
  node: string,
  status: StatusLine,
  nodeResults: readonly NodeStatusResult[],
) {
  const { role, members = [], passedOver: reasonNotElected } = status;
  // A learner replicates, but has no vote.
  const votes = role !== 'joining' && role !== 'learner';
  const servers = members.map((member): KnownServer => {
    const { address = '' } = member;
    const memberNode = findNodeByAddress(address, nodeResults) ?? findNodeById(member.id, nodeResults);
    const id = member.id ?? nodeResults.find(({ name }) => name === memberNode)?.report?.id ?? memberNode ?? address;
    return { id, address, node: memberNode, role: member.votes === false ? 'learner' : 'voter' };
  });
  let kind: ReplicaKind = 'voter';
  if (!votes) kind = 'joining';
  else if (role === 'candidate') kind = 'candidate';
  else if (role === 'leader' && !leaderless) kind = 'leader';
  const leader = role === 'leader' ? node : findLeaderNode(status, nodeResults);
  return {
    kind,
    votes,
    connected: role !== 'candidate' && role !== 'joining',
    leader: leaderless ? null : leader,
    ...(reasonNotElected === undefined || leaderless
      ? {}
      : { passedOver: `${node} is not elected: ${reasonNotElected}` }),
    // A server outside a leaderless group may list only itself, so ignore its member list.
    servers: leaderless && role === 'candidate' ? [] : servers,
    // `peers` are the ids of the members that this server reaches, if its status line reports that.
    ...(members.some(({ reachable }) => reachable !== undefined)
      ? { peers: servers.filter((_, index) => members[index]?.reachable !== false).map(({ id }) => id) }
      : {}),
  };
}

/** Returns the replica fields of a responding server in a `primary` database. */
function describePrimaryOrStandby(
  node: string,
  status: StatusLine,
  nodeResults: readonly NodeStatusResult[],
): Pick<Replica, 'kind'> & Partial<Replica> {
  const { role, connected = null } = status;
  if (role === 'leader') return { kind: 'active', leader: node };
  if (role === 'joining' || role === 'candidate') return { kind: role, connected: false };
  const leader = findLeaderNode(status, nodeResults);
  const reasonNotPromoted = status.passedOver ?? (role === 'learner' ? 'it is a learner' : undefined);
  const followsUnknownNode = status.leader !== undefined && leader === null;
  return {
    kind: 'standby',
    connected,
    leader,
    sync: {
      from: status.leader ?? '',
      node: leader,
      connected: followsUnknownNode ? false : connected,
      behind: null,
      exclude: [],
      ...(connected === true ? readFollowerStream(node, leader, nodeResults) : {}),
    },
    ...(reasonNotPromoted === undefined ? {} : { passedOver: `${node} is not promoted: ${reasonNotPromoted}` }),
  };
}
