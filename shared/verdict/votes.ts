import { isCutFrom, type Replica } from '../model/replica.ts';
import type { DatabaseView } from '../model/database.ts';
import type { ReplicationTraits } from '../model/replication.ts';
import type { QuorumState, Tally } from '../model/quorum.ts';

/** Returns the smallest number of votes that is more than half. */
export const getMajority = (numberOfVoters: number): number => Math.floor(numberOfVoters / 2) + 1;

/**
 * Counts the votes of a quorum-based database: who the voters are, which of them work together, and who leads. Servers
 * are polled at different times and can contradict each other, so this reconciles their reports with what the engine
 * knows about nodes and links. It distinguishes three sets of voters:
 * - A *self-reported* voter says that it has a vote. A server that was removed from its cluster still says so.
 * - A *listed* voter is in the cluster's member list. Only these count towards the quorum.
 * - A *working* voter is a listed one that responds, is not impaired, and is linked to the others of its group.
 */
export function countVotes(database: DatabaseView): Tally {
  const membership = identifyVoters(database);
  const { voterCount, listedVoters, voterNodes } = membership;
  const respondingListedVoters = listedVoters.filter((replica) => replica.answers);
  // A product can set another quorum than the majority, e.g. Corosync with `two_node`.
  const quorumSize = database.needed ?? getMajority(voterCount);
  // A leader that is cut off from the majority only notices after its election timeout, so its claim is ignored here.
  const isCutFromMajority = (voter: Replica) =>
    voter.cutFrom !== undefined &&
    respondingListedVoters.filter((other) => !isCutFrom(voter, other.node)).length < quorumSize;
  const leader = findLeader(listPossibleLeaders(database).filter((voter) => !isCutFromMajority(voter)));
  const workingVoters = listWorkingVoters(respondingListedVoters, leader, database.traits);
  const hasMajority = workingVoters.length >= quorumSize;
  const isKnown = isStateKnown(database, membership, quorumSize, leader, hasMajority);
  // In a leaderless database, every voter of the majority accepts writes, so no leader is needed.
  const state = deriveState(isKnown, hasMajority, leader !== null || database.traits.leaderless === true);
  const dissenters = listDissenters(respondingListedVoters, leader);
  return {
    state,
    votes: true,
    voters: state === 'unknown' ? 0 : voterCount,
    needed: state === 'unknown' ? 0 : quorumSize,
    answering: workingVoters.length,
    leader: leader?.node ?? null,
    leaders: leader === null ? [] : [leader.node],
    // Prefer the leader's term: candidates that are cut off can be in a later one, which the leader never had.
    term: leader === null ? findHighestTerm(respondingListedVoters) : leader.term,
    voting: listNodeNames(workingVoters),
    impaired: respondingListedVoters.flatMap(({ impaired }) => impaired?.message ?? []),
    members: voterNodes,
    asking: (state === 'unknown' ? database.replicas : listedVoters).some((replica) => replica.asking === true),
    disagreeing: listNodeNames(dissenters),
    disagreement: dissenters.length === 0 ? null : describeDisagreement(dissenters, leader),
  };
}

/** Who the voters of a database are. */
interface Membership {
  /** False while the product's member list is still awaited. */
  readonly areVotersKnown: boolean;
  /** The number of voters in the member list, including those for which the lab has no replica. */
  readonly voterCount: number;
  readonly listedVoters: readonly Replica[];
  readonly voterNodes: readonly string[];
}

const listRespondingSelfReportedVoters = ({ replicas }: DatabaseView): readonly Replica[] =>
  replicas.filter(({ votes, answers }) => votes === true && answers);

/** Lists the servers whose claim to lead is considered. A disconnected one only is if all of them are disconnected. */
function listPossibleLeaders(database: DatabaseView): readonly Replica[] {
  const voters = listRespondingSelfReportedVoters(database);
  const attachedVoters = voters.filter(isNodeAttached);
  return attachedVoters.length > 0 ? attachedVoters : voters;
}

function listWorkingVoters(
  respondingListedVoters: readonly Replica[],
  leader: Replica | null,
  traits: ReplicationTraits,
): readonly Replica[] {
  // A leaderless database has no elections. There, the kind `candidate` marks a voter outside the majority.
  const participants =
    traits.leaderless === true
      ? respondingListedVoters.filter(({ kind }) => kind !== 'candidate')
      : respondingListedVoters;
  return findVotingGroup(participants, leader, traits).filter(({ impaired }) => impaired === undefined);
}

/** Whether enough has been observed to report a state other than `unknown`. */
function isStateKnown(
  database: DatabaseView,
  { areVotersKnown, voterCount, listedVoters }: Membership,
  quorumSize: number,
  leader: Replica | null,
  hasMajority: boolean,
): boolean {
  const respondingVoters = listRespondingSelfReportedVoters(database);
  if (respondingVoters.length === 0) return areAllDown(listedVoters, voterCount, database);
  if (!areVotersKnown) return false;
  // A server of a leaderless database can report itself connected without a majority. If every responding voter sees
  // too few peers, there is no need to wait for the other voters.
  const seesTooFewPeers = ({ peers: peerIds, serverId }: Replica) =>
    peerIds !== undefined && new Set([serverId, ...peerIds]).size < quorumSize;
  if (database.traits.leaderless === true && respondingVoters.every(seesTooFewPeers)) return true;
  return !isTooEarlyToJudge(listedVoters, leader, hasMajority);
}

/**
 * Identifies the voters from the most reliable member list. Without a list, the self-reported voters count as listed.
 */
function identifyVoters(database: DatabaseView): Membership {
  const selfReportedVoters = database.replicas.filter((replica) => replica.votes === true);
  // Each replica has its own copy of the member list, in `servers`. A list without roles has only voters.
  const memberList = findBestInformedReplica(database)?.servers ?? [];
  const listedServers = memberList.filter(({ role }) => role === undefined || role === 'voter');
  if (listedServers.length === 0)
    return {
      // If the product lists its voters, wait for that list. Counting the servers that responded first would be a
      // guess.
      areVotersKnown: database.traits.listsVoters !== true,
      voterCount: selfReportedVoters.length,
      listedVoters: selfReportedVoters,
      voterNodes: listNodeNames(selfReportedVoters),
    };
  const votersByServerId = new Map(selfReportedVoters.map((replica) => [replica.serverId, replica]));
  return {
    areVotersKnown: true,
    voterCount: listedServers.length,
    listedVoters: listedServers.flatMap(
      (server) => votersByServerId.get(server.id) ?? findUnidentifiedReplica(database, server.node),
    ),
    voterNodes: listedServers.flatMap((server) => server.node ?? votersByServerId.get(server.id)?.node ?? []),
  };
}

/**
 * Whether every voter is known to be down while some node of the lab still runs. The quorum then counts as lost. If no
 * node runs, the user has simply stopped the lab, and the state is unknown.
 */
function areAllDown(listedVoters: readonly Replica[], numberOfVoters: number, { replicas }: DatabaseView): boolean {
  // The kind `gone` means that the node is stopped, and `frozen` that it is paused.
  const isNodeDown = ({ kind }: Replica) => kind === 'gone' || kind === 'frozen';
  const isOnlyServerStopped = ({ kind }: Replica) => kind === 'stopped';
  const isDown = (replica: Replica) => isNodeDown(replica) || isOnlyServerStopped(replica);
  const hasRunningNodeWithoutServer = replicas.some(isOnlyServerStopped);
  const hasRespondingServer = replicas.some(({ kind, answers }) => answers && kind !== 'none');
  const isAnyNodeRunning = hasRunningNodeWithoutServer || hasRespondingServer;
  return isAnyNodeRunning && numberOfVoters > 0 && listedVoters.length === numberOfVoters && listedVoters.every(isDown);
}

/**
 * Whether it is too early to report a lost quorum or leader. It can only be too early while the status of some voters
 * has not been read. There are two such cases:
 * - No majority is visible, but a responding voter reports that it reaches a majority.
 * - A majority is visible but no leader is, and a responding voter names an unread voter as its leader.
 */
function isTooEarlyToJudge(listedVoters: readonly Replica[], leader: Replica | null, hasMajority: boolean): boolean {
  const respondingVoters = listedVoters.filter((replica) => replica.answers);
  // A status is unread if the server has never responded, or if the status script of a recipe folder keeps failing.
  // The latter sets `mayVote`, because the server itself may well be working. An impaired one would not count anyway.
  const unreadVoters = listedVoters.filter(
    ({ kind, observedAt, mayVote, impaired }) =>
      kind === 'unknown' && impaired === undefined && (observedAt === null || mayVote),
  );
  if (unreadVoters.length === 0 || (hasMajority && leader !== null)) return false;
  // A server that does not report whether it reaches a majority is assumed to, if it names a leader.
  if (!hasMajority) return respondingVoters.some((replica) => replica.connected ?? replica.leader !== null);
  return respondingVoters.some((replica) => unreadVoters.some(({ node }) => node === replica.leader));
}

/**
 * Matches an entry of the member list by node instead of by server id. Returns the replica on `node` if its id is still
 * unknown and it may be a voter. Otherwise the list is empty.
 */
function findUnidentifiedReplica(database: DatabaseView, node: string | null): readonly Replica[] {
  const isNonVoter = ({ kind, votes, foreign: isInOtherCluster }: Replica) =>
    votes === false && (kind === 'none' || kind === 'joining' || isInOtherCluster === true);
  return database.replicas.filter(
    (replica) => replica.node === node && replica.serverId === null && !isNonVoter(replica),
  );
}

const findHighestTerm = (replicas: readonly Replica[]): number | null =>
  replicas.reduce<number | null>((max, { term }) => (max === null || (term ?? 0) > max ? term : max), null);

function deriveState(isKnown: boolean, hasMajority: boolean, hasLeader: boolean): QuorumState {
  if (!isKnown) return 'unknown';
  if (!hasMajority) return 'lost';
  return hasLeader ? 'quorum' : 'no-leader';
}

/** Returns the leader: of the servers that claim to lead, the one with the highest term, and then the latest report. */
function findLeader(replicas: readonly Replica[]): Replica | null {
  // A server that cannot write still claims to lead until it is restarted.
  const claims = replicas.filter((replica) => replica.leads === true && replica.impaired === undefined);
  return claims.reduce<Replica | null>((best, claim) => (best === null || outranks(claim, best) ? claim : best), null);
}

function outranks(a: Replica, b: Replica): boolean {
  if (a.term !== b.term) return (a.term ?? -1) > (b.term ?? -1);
  return (a.observedAt ?? 0) > (b.observedAt ?? 0);
}

/**
 * Returns the replica with the most reliable list of servers: the leader, then one that reaches a majority, then the
 * one with the longest log.
 */
function findBestInformedReplica(database: DatabaseView): Replica | undefined {
  // Any claim to lead will do here. Whether that server reaches a majority can only be checked once the list is known.
  const claimedLeader = findLeader(listPossibleLeaders(database));
  if (claimedLeader !== null && claimedLeader.servers.length > 0) return claimedLeader;
  const respondingVoters = listRespondingSelfReportedVoters(database);
  // If no voter responds, a server without a vote still knows who the voters are.
  const informants =
    respondingVoters.length > 0
      ? respondingVoters
      : database.replicas.filter(({ answers, foreign: isInOtherCluster }) => answers && !isInOtherCluster);
  const replicasWithList = informants.filter((replica) => replica.servers.length > 0);
  const rankByMajority = ({ connected: reachesMajority }: Replica) => Number(reachesMajority === true);
  const rankByLog = ({ index: logIndex }: Replica) => logIndex ?? 0;
  return replicasWithList.sort((a, b) => rankByMajority(b) - rankByMajority(a) || rankByLog(b) - rankByLog(a))[0];
}

/**
 * Returns the group of replicas that can vote together: the leader's group or, without a leader, the largest one. A
 * group consists of one replica, its centre, and the replicas that are linked to the centre.
 */
function findVotingGroup(
  replicas: readonly Replica[],
  leader: Replica | null,
  traits: ReplicationTraits,
): readonly Replica[] {
  const hasCuts = replicas.some(({ cutFrom }) => cutFrom !== undefined);
  const buildGroup = (centre: Replica) => {
    const neighbours = replicas.filter((replica) => replica === centre || areLinked(replica, centre));
    if (!hasCuts) return neighbours;
    // Some products only form a cluster of members that all reach each other.
    if (traits.needsAllLinks === true) return findFullyConnected(neighbours, centre);
    // Unless the centre is the leader, it would have to win an election. Servers whose log is newer than the centre's
    // would not vote for it.
    return centre === leader
      ? neighbours
      : neighbours.filter(({ index: logIndex }) => (logIndex ?? 0) <= (centre.index ?? Infinity));
  };
  if (leader !== null && replicas.includes(leader))
    // `role` is the server's own word for its role. A candidate does not follow the leader, so it is left out. A
    // follower counts even if it reports that it reaches no majority, as it does right after an election.
    return buildGroup(leader).filter((replica) => replica.role !== 'candidate');
  return replicas
    .map(buildGroup)
    .reduce<readonly Replica[]>((best, group) => (group.length > best.length ? group : best), []);
}

/**
 * Returns a subset of replicas that all reach each other. If the links allow several such subsets, it prefers the
 * servers that report that they work, since the product has evidently chosen those.
 */
function findFullyConnected(neighbours: readonly Replica[], centre: Replica): readonly Replica[] {
  // The group is built greedily, in the order of this rank.
  const rank = (replica: Replica) => {
    if (replica === centre) return 0;
    const reportsWorking = replica.impaired === undefined && replica.connected !== false;
    return reportsWorking ? 1 : 2;
  };
  const group: Replica[] = [];
  for (const voter of neighbours.toSorted((a, b) => rank(a) - rank(b)))
    if (group.every(({ node }) => !isCutFrom(voter, node))) group.push(voter);
  return neighbours.filter((voter) => group.includes(voter));
}

/**
 * Whether the replica's node is attached to its network. The engine knows this immediately, while a server only notices
 * a cut after its election timeout.
 */
function isNodeAttached(replica: Replica): boolean {
  return replica.cut !== true;
}

/**
 * Whether two replicas are connected. A cut node or link always separates them. Their lists of peers are polled at
 * different times, so the lists only separate them if each omits the other replica.
 */
function areLinked(a: Replica, b: Replica): boolean {
  if (!isNodeAttached(a) || !isNodeAttached(b) || isCutFrom(a, b.node)) return false;
  if (a.peers === undefined || b.peers === undefined || a.serverId === null || b.serverId === null) return true;
  return a.peers.includes(b.serverId) || b.peers.includes(a.serverId);
}

/**
 * Lists the replicas that name another leader than the actual one. Without a leader, lists all that name one, if they
 * disagree.
 */
function listDissenters(replicas: readonly Replica[], leader: Replica | null): readonly Replica[] {
  const replicasNamingLeader = replicas.filter((replica) => getNamedLeader(replica) !== null);
  if (leader !== null) return replicasNamingLeader.filter((replica) => getNamedLeader(replica) !== leader.node);
  return new Set(replicasNamingLeader.map(getNamedLeader)).size > 1 ? replicasNamingLeader : [];
}

function getNamedLeader(replica: Replica): string | null {
  return replica.leads === true ? replica.node : replica.leader;
}

function describeDisagreement(dissenters: readonly Replica[], leader: Replica | null): string {
  const clauses = dissenters.map((replica) => {
    const term = replica.term === null ? '' : ` in term ${replica.term}`;
    return replica.leads === true
      ? `${replica.node} still claims to lead${term}`
      : `${replica.node} names ${getNamedLeader(replica)}${term}`;
  });
  if (leader !== null) clauses.push(`${leader.node} leads${leader.term === null ? '' : ` in term ${leader.term}`}`);
  return `${clauses.join('; ')}.`;
}

function listNodeNames(replicas: readonly Replica[]): readonly string[] {
  return replicas.map((replica) => replica.node);
}

/**
 * Lists the members through which clients write, in a database whose servers forward writes. Where the product assigns
 * the votes, a member serves clients with or without one.
 */
export function listServingMembers(database: DatabaseView, { voting }: Pick<Tally, 'voting'>): readonly string[] {
  if (database.traits.forwardsWrites !== true || database.traits.assignsVotes !== true) return voting;
  const nonVoters = database.replicas.filter(
    ({ kind, answers, impaired, cut, foreign }) =>
      (kind === 'standby' || kind === 'spare') && answers && impaired === undefined && cut !== true && foreign !== true,
  );
  return [...voting, ...nonVoters.map(({ node }) => node)];
}
