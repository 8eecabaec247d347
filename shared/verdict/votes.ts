import { isCutFrom, type DatabaseView, type Replica, type ReplicationTraits } from '../model/database.ts';
import type { QuorumState, Tally } from '../model/quorum.ts';

/** Returns the smallest number of votes that is more than half. */
export const getMajority = (voters: number): number => Math.floor(voters / 2) + 1;

/**
 * Counts the votes of a quorum-based database: who the voters are, which of them work together, and who leads. Servers
 * are polled at different times and can contradict each other, so this reconciles their reports with what the engine
 * knows about nodes and links.
 * The steps: take the list of voters from the most reliable server, find the leader, count the voters that are linked
 * to that leader, and decide whether enough is known to judge.
 * The state is `unknown` if too little is known. Otherwise it is `lost` if too few voters work together, `no-leader` if
 * enough do but they lack a leader, and else `quorum`.
 * These fields of a replica are used:
 * - `kind`: its role, or `gone` (node stopped), `frozen` (node paused), `stopped` (node runs, server does not),
 *   `unknown` (no response in time) or `none` (the node has no replica).
 * - `cut`: the engine has disconnected its node. `cutFrom`: the nodes from which a cut link separates it.
 * - `connected`: the server itself reports that it reaches a majority. `peers`: the ids of the servers that it reaches.
 * - `foreign`: it belongs to another cluster. `mayVote`: its status script keeps failing.
 * - `index`: the position of its last applied log entry.
 */
export function countVotes(database: DatabaseView): Tally {
  const isLeaderless = database.traits.leaderless === true;
  const selfReportedVoters = database.replicas.filter((replica) => replica.votes === true);
  const respondingVoters = selfReportedVoters.filter((replica) => replica.answers);
  const attachedVoters = respondingVoters.filter(isNodeAttached);
  const possibleLeaders = attachedVoters.length > 0 ? attachedVoters : respondingVoters;
  // Step 1: list the voters. A witness is a server whose member list can be used. If no voter responds, a server
  // without a vote still knows who the voters are.
  const witnesses =
    respondingVoters.length > 0
      ? respondingVoters
      : database.replicas.filter(({ answers, foreign }) => answers && !foreign);
  const listedServers = (findMemberListSource(witnesses, findLeader(possibleLeaders))?.servers ?? []).filter(
    ({ role }) => role === undefined || role === 'voter',
  );
  const hasVoterList = listedServers.length > 0;
  const votersByServerId = new Map(selfReportedVoters.map((replica) => [replica.serverId, replica]));

  // If the product lists its voters, wait for that list. Counting the servers that responded first would be a guess.
  const areVotersKnown = hasVoterList || database.traits.listsVoters !== true;
  const voterCount = hasVoterList ? listedServers.length : selfReportedVoters.length;
  const listedVoters = hasVoterList
    ? listedServers.flatMap(
        (server) => votersByServerId.get(server.id) ?? findUnidentifiedReplica(database, server.node),
      )
    : selfReportedVoters;
  const voterNodes = hasVoterList
    ? listedServers.flatMap((server) => server.node ?? votersByServerId.get(server.id)?.node ?? [])
    : listNodeNames(selfReportedVoters);
  // Only listed voters count. That leaves out removed servers, which still consider themselves voters, and whose term
  // keeps growing.
  const respondingListedVoters = listedVoters.filter((replica) => replica.answers);
  const needed = database.needed ?? getMajority(voterCount);
  // Step 2: find the leader. A leader that is cut off from the majority only notices after its election timeout, so its
  // claim is ignored here.
  const isCutFromMajority = (one: Replica) =>
    one.cutFrom !== undefined && respondingListedVoters.filter((other) => !isCutFrom(one, other.node)).length < needed;
  const leader = findLeader(possibleLeaders.filter((one) => !isCutFromMajority(one)));
  // Step 3: count the voters that work together. In a leaderless database, a `candidate` takes no part.
  const participants = isLeaderless
    ? respondingListedVoters.filter(({ kind }) => kind !== 'candidate')
    : respondingListedVoters;
  const workingVoters = findLargestGroup(participants, leader, database.traits).filter(
    ({ impaired }) => impaired === undefined,
  );
  const hasMajority = workingVoters.length >= needed;
  // Step 4: decide whether enough is known. A server of a leaderless database can report itself connected without a
  // majority. If every responding voter lists too few peers for a majority, there is no need to wait for the others.
  const doAllVotersLackPeers =
    isLeaderless &&
    respondingVoters.every(({ peers, serverId }) => peers !== undefined && new Set([serverId, ...peers]).size < needed);
  const isKnown =
    respondingVoters.length > 0
      ? areVotersKnown &&
        (doAllVotersLackPeers || !isTooEarlyToJudge(respondingListedVoters, listedVoters, leader, hasMajority))
      : areAllDown(listedVoters, voterCount, database);
  const state = deriveState(isKnown, hasMajority, leader !== null || isLeaderless);
  const dissenters = listDissenters(respondingListedVoters, leader);
  return {
    state,
    votes: true,
    voters: state === 'unknown' ? 0 : voterCount,
    needed: state === 'unknown' ? 0 : needed,
    answering: workingVoters.length,
    leader: leader?.node ?? null,
    leaders: leader === null ? [] : [leader.node],
    // Prefer the leader's term: candidates that are cut off can be in a later one, which the leader never had.
    term: leader === null ? highestTerm(respondingListedVoters) : leader.term,
    voting: listNodeNames(workingVoters),
    impaired: respondingListedVoters.flatMap(({ impaired }) => impaired?.message ?? []),
    members: voterNodes,
    asking: (state === 'unknown' ? database.replicas : listedVoters).some((replica) => replica.asking === true),
    disagreeing: listNodeNames(dissenters),
    disagreement: dissenters.length === 0 ? null : describeDisagreement(dissenters, leader),
  };
}

/**
 * Whether every voter is known to be down while some node of the lab still runs. The quorum then counts as lost. If no
 * node runs, the user has simply stopped the lab, and the state is unknown.
 */
function areAllDown(listedVoters: readonly Replica[], voters: number, { replicas }: DatabaseView): boolean {
  const isDown = ({ kind }: Replica) => kind === 'gone' || kind === 'frozen' || kind === 'stopped';
  const hasRunningNodeWithoutServer = replicas.some(({ kind }) => kind === 'stopped');
  const hasRespondingServer = replicas.some(({ kind, answers }) => answers && kind !== 'none');
  const isAnyNodeRunning = hasRunningNodeWithoutServer || hasRespondingServer;
  return isAnyNodeRunning && voters > 0 && listedVoters.length === voters && listedVoters.every(isDown);
}

/**
 * Whether it is too early to report a lost quorum or leader. It can only be too early while some voters are unpolled:
 * they have never responded, or their status script keeps failing. There are two such cases:
 * - No majority is visible, but a responding voter reports that it reaches a majority.
 * - A majority is visible but no leader is, and a responding voter names an unpolled voter as its leader.
 */
function isTooEarlyToJudge(
  respondingVoters: readonly Replica[],
  listedVoters: readonly Replica[],
  leader: Replica | null,
  hasMajority: boolean,
): boolean {
  const unpolledVoters = listedVoters.filter(
    ({ kind, observedAt, mayVote }) => kind === 'unknown' && (observedAt === null || mayVote),
  );
  if (unpolledVoters.length === 0 || (hasMajority && leader !== null)) return false;
  // A server that does not report whether it is connected counts as connected if it names a leader.
  if (!hasMajority) return respondingVoters.some((replica) => replica.connected ?? replica.leader !== null);
  return respondingVoters.some((replica) => unpolledVoters.some(({ node }) => node === replica.leader));
}

/**
 * Finds the replica on a listed voter's node whose server id is still unknown, unless it reports that it has no vote.
 */
function findUnidentifiedReplica(database: DatabaseView, node: string | null): readonly Replica[] {
  const isNonVoter = ({ kind, votes, foreign }: Replica) =>
    votes === false && (kind === 'none' || kind === 'joining' || foreign === true);
  return database.replicas.filter(
    (replica) => replica.node === node && replica.serverId === null && !isNonVoter(replica),
  );
}

const highestTerm = (replicas: readonly Replica[]): number | null =>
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
 * Returns the replica with the most reliable list of servers: the leader, then a connected replica, then the one with
 * the longest log.
 */
function findMemberListSource(replicas: readonly Replica[], leader: Replica | null): Replica | undefined {
  const replicasWithList = replicas.filter((replica) => replica.servers.length > 0);
  if (leader !== null && leader.servers.length > 0) return leader;
  return replicasWithList.sort(
    (a, b) => Number(b.connected === true) - Number(a.connected === true) || (b.index ?? 0) - (a.index ?? 0),
  )[0];
}

/**
 * Returns the replicas connected to the leader. Without a leader, returns the largest group of connected replicas,
 * because the votes of two partitions do not add up. A group consists of one replica, its centre, and the replicas that
 * are linked to the centre.
 */
function findLargestGroup(
  replicas: readonly Replica[],
  leader: Replica | null,
  traits: ReplicationTraits,
): readonly Replica[] {
  const hasCuts = replicas.some(({ cutFrom }) => cutFrom !== undefined);
  const buildGroup = (centre: Replica) => {
    const neighbours = replicas.filter((replica) => replica === centre || areLinked(replica, centre));
    if (!hasCuts) return neighbours;
    if (traits.needsAllLinks === true) return findFullyConnected(neighbours, centre);
    // Unless the centre is the leader, it would have to win an election. Servers whose log is newer than the centre's
    // would not vote for it.
    return centre === leader
      ? neighbours
      : neighbours.filter(({ index }) => (index ?? 0) <= (centre.index ?? Infinity));
  };
  if (leader !== null && replicas.includes(leader))
    // Right after an election, followers still report that they are not connected, so only candidates are left out.
    return buildGroup(leader).filter((replica) => replica.role !== 'candidate');
  return replicas
    .map(buildGroup)
    .reduce<readonly Replica[]>((best, group) => (group.length > best.length ? group : best), []);
}

/**
 * Returns a subset of replicas that all reach each other. Where the links allow several such subsets, the servers' own
 * reports show which one the product has chosen.
 */
function findFullyConnected(neighbours: readonly Replica[], centre: Replica): readonly Replica[] {
  // The group is built greedily: first the centre, then the servers that report that they work, then the rest.
  const rank = (replica: Replica) => {
    if (replica === centre) return 0;
    return replica.impaired === undefined && replica.connected !== false ? 1 : 2;
  };
  const group: Replica[] = [];
  for (const one of neighbours.toSorted((a, b) => rank(a) - rank(b)))
    if (group.every(({ node }) => !isCutFrom(one, node))) group.push(one);
  return neighbours.filter((one) => group.includes(one));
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
  const parts = dissenters.map((replica) => {
    const term = replica.term === null ? '' : ` in term ${replica.term}`;
    return replica.leads === true
      ? `${replica.node} still claims to lead${term}`
      : `${replica.node} names ${getNamedLeader(replica)}${term}`;
  });
  if (leader !== null) parts.push(`${leader.node} leads${leader.term === null ? '' : ` in term ${leader.term}`}`);
  return `${parts.join('; ')}.`;
}

function listNodeNames(replicas: readonly Replica[]): readonly string[] {
  return replicas.map((replica) => replica.node);
}
