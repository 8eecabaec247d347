import {
  createReplica,
  type DatabaseView,
  type KnownServer,
  type Replica,
  type ReplicaKind,
} from '../../../../shared/model/database.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import { nodeLimits } from '../../../../shared/model/request.ts';
import { markForeignReplicas } from '../../../../shared/verdict/foreign.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { toObserved, type NodePollResult } from '../../observers/poll-nodes.ts';
import { toDatabaseInfo } from '../database-info.ts';
import type { FileDatabase, RecipeFile } from '../format/recipe-file.ts';
import type { StatusFailure } from './query-status.ts';
import { sanitiseScriptText } from '../sanitise-script-text.ts';
import type { StatusLine } from './status-line.ts';
import { listReplicatingStandbys } from '../../../../shared/verdict/activity.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';

/** The result of polling one database on one node: the last status line (`report`), and the state of the service. */
export interface NodeStatusResult extends NodePollResult<StatusLine> {
  readonly address: string;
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
  file: Pick<RecipeFile, 'databases' | 'founders'>,
  database: FileDatabase,
  polledResults: readonly NodeStatusResult[],
): DatabaseView {
  const { promotedBy: failoverManager, withoutQuorum: behaviourWithoutQuorum } = database;
  const databasesNeededToPromote = [failoverManager?.needs ?? []].flat();
  const nodeResults = database.kind === 'majority' ? treatJoiningAsCandidates(polledResults) : polledResults;
  // A foreign replica is one that belongs to another cluster.
  const view = markForeignReplicas({
    ...toDatabaseInfo(database, file),
    electionTimer: null,
    ...(behaviourWithoutQuorum === null ? {} : { withoutQuorum: behaviourWithoutQuorum }),
    ...(failoverManager === null
      ? {}
      : { promotedBy: failoverManager.title, promotionNeeds: databasesNeededToPromote }),
    ...(failoverManager?.choosesNewest === true ? { promotesInSync: true } : {}),
    replicas: nodeResults.map((result) => buildReplica(database, result, nodeResults)),
  });
  const statuses = nodeResults.flatMap(({ name, answers, report }) =>
    answers && report !== null ? [{ ...report, name }] : [],
  );
  const reportedQuorumSizes = statuses.flatMap((status) => status.needed ?? []);
  const quorumSize = computeQuorumSize(reportedQuorumSizes, view);
  const viewWithQuorumSize = quorumSize === 0 || database.kind !== 'majority' ? view : { ...view, needed: quorumSize };
  const { leader, voting } = getTally(viewWithQuorumSize);
  // The servers that accept writes. The database has an outage only if all of them report one.
  const writableServers = statuses.filter(({ name }) =>
    database.leaderless ? voting.includes(name) : name === leader,
  );
  const outage = writableServers.every((status) => status.outage !== undefined)
    ? writableServers[0]?.outage
    : undefined;
  const followersNeeded = database.kind === 'primary' ? (writableServers[0]?.needsFollowers ?? 0) : 0;
  // How many promotable standbys the failover manager requires before it fails over.
  const successorsNeeded =
    failoverManager === null ? 1 : Math.max(1, ...statuses.map((status) => status.needsCandidates ?? 1));
  const completeView = {
    ...viewWithQuorumSize,
    ...(successorsNeeded === 1 ? {} : { successorsNeeded }),
    // Report an outage once for the database, not per replica. Otherwise the headline would repeat the reason for each
    // node.
    ...(outage === undefined ? {} : { outage: { why: outage }, replicas: view.replicas.map(withoutRefusal) }),
    ...(followersNeeded === 0 ? {} : { needsFollowers: { count: followersNeeded } }),
  };
  return database.kind === 'primary' ? markStandbysNeedingMoreFollowers(completeView, nodeResults) : completeView;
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
  const base = {
    ...toObserved('status script', nodeResult),
    node,
    address: database.ports === null ? nodeResult.address : `${nodeResult.address}:${database.ports.peers}`,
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
 * Describes the replica of a server that is stopped or unresponsive. Its last role is not shown. Whether it was the
 * leader is retained, because a former leader may return as a second primary.
 */
function describeAbsentReplica(
  database: FileDatabase,
  nodeResult: NodeStatusResult,
  nodeResults: readonly NodeStatusResult[],
): Pick<Replica, 'kind'> & Partial<Replica> {
  const { state, report: lastStatus, failure, logQuote } = nodeResult;
  // `buildReplica` calls this function for a responding script only if the server is stopped or keeps crashing.
  const isStopped = nodeResult.answers || nodeResult.isCrashing;
  const kind = getAbsentKind(state, isStopped);
  // If a connected follower names this node as its leader, the node still leads, even if its own status is unknown.
  const isFollowed = nodeResults.some(
    ({ answers, report }) =>
      answers && report?.connected === true && findLeaderNode(report, nodeResults) === nodeResult.name,
  );
  // Null if the last role is not known.
  const wasLeader = lastStatus === null || lastStatus.role === 'stopped' ? null : lastStatus.role === 'leader';
  const leads = kind === 'unknown' && isFollowed ? true : wasLeader;
  const logSuffix = logQuote === null ? '' : `. Its log: ${sanitiseScriptText(logQuote.text)}`;
  const errorSuffix = failure === null || failure.stderrLine === '' ? '' : `: ${failure.stderrLine}`;
  const failureStatus = failure === null ? null : `the status script ${failure.problem}${errorSuffix}${logSuffix}`;
  const stoppedStatus = `${nodeResult.isCrashing ? 'keeps crashing' : 'stopped'}${logSuffix}`;
  return {
    kind,
    status: isStopped ? stoppedStatus : failureStatus,
    ...(failure?.isRefusal === true && !isStopped ? { refusesStatus: true } : {}),
    ...(failure?.violatesSchema === true && !isStopped ? { hasInvalidStatus: true } : {}),
    // A stopped server that awaits manual recovery can still report its log position from its files.
    ...(nodeResult.answers && lastStatus?.role === 'stopped' && database.kind === 'majority'
      ? { index: lastStatus.index ?? null }
      : {}),
    serverId: lastStatus?.id ?? null,
    ...(database.kind === 'majority'
      ? { votes: state !== 'created' && lastStatus?.role !== 'none' && lastStatus?.role !== 'learner' }
      : { leads, term: lastStatus?.term ?? null }),
  };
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
    },
    ...(reasonNotPromoted === undefined ? {} : { passedOver: `${node} is not promoted: ${reasonNotPromoted}` }),
  };
}

/** Finds the node that last reported this server id as its own. */
const findNodeById = (id: string | undefined, nodeResults: readonly NodeStatusResult[]): string | null =>
  nodeResults.find(({ report }) => id !== undefined && report?.id === id)?.name ?? null;

/** Finds the node that a status names as its leader, by server id or by address. */
function findLeaderNode({ leader, members = [] }: StatusLine, nodeResults: readonly NodeStatusResult[]): string | null {
  if (leader === undefined) return null;
  const listedLeader = members.find(({ id }) => id === leader);
  return findNodeById(leader, nodeResults) ?? findNodeByAddress(listedLeader?.address ?? leader, nodeResults);
}

/**
 * Finds the node in an address such as `172.28.31.12`, `http://172.28.31.12:2380` or `node-2:7000`. This works even if
 * the node's container is gone, because the last byte of an address is 10 + the number of the node.
 */
function findNodeByAddress(address: string, nodeResults: readonly NodeStatusResult[]): string | null {
  // Matches an IPv4 address, split into its first three bytes and its last byte, or else a node name.
  const [, subnet, lastByte, name] = /(?<![\w.])(?:(\d+\.\d+\.\d+)\.(\d+)(?![\d.])|(node-\d+)\b)/.exec(address) ?? [];
  if (name !== undefined) return name;
  const nodeNumber = Number(lastByte) - 10;
  const isInLabSubnet = nodeResults.some((result) => result.address.startsWith(`${subnet}.`));
  return isInLabSubnet && nodeNumber >= nodeLimits.min && nodeNumber <= nodeLimits.max ? `node-${nodeNumber}` : null;
}
