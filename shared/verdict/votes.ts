import { isCutFrom, type DatabaseView, type Replica, type Traits } from '../model/database.ts';
import type { QuorumState, Tally } from '../model/quorum.ts';

/** The smallest number of votes that is more than half. */
export const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1;

/** Counts the votes of a database in which a majority decides. */
export function votesOf(database: DatabaseView): Tally {
  const isLeaderless = database.traits.leaderless === true;
  const replicas = database.replicas.filter((replica) => replica.votes === true);
  const awake = replicas.filter((replica) => replica.answers);
  const claiming = awake.some(reachable) ? awake.filter(reachable) : awake;
  // Without any voter, a stand-by still knows who they are.
  const witnesses = awake.length > 0 ? awake : database.replicas.filter(({ answers, foreign }) => answers && !foreign);
  const servers = (listSource(witnesses, leading(claiming))?.servers ?? []).filter(
    ({ role }) => role === undefined || role === 'voter',
  );
  const byId = new Map(replicas.map((replica) => [replica.serverId, replica]));

  // Without the list of voters, counting the servers that responded first would be a guess.
  const isListed = servers.length > 0 || database.traits.listsVoters !== true;
  const voters = servers.length > 0 ? servers.length : replicas.length;
  const voting =
    servers.length > 0
      ? servers.flatMap((server) => byId.get(server.id) ?? unknownServerOn(database, server.node))
      : replicas;
  const members = servers.length > 0 ? servers.flatMap((s) => s.node ?? byId.get(s.id)?.node ?? []) : nodes(replicas);
  // This leaves out kicked servers, which still consider themselves voters, and whose term keeps growing.
  const responding = voting.filter((replica) => replica.answers);
  const needed = database.needed ?? majorityOf(voters);
  // A leader that the links keep from a majority only notices it after its election timer.
  const isOutvoted = (one: Replica) =>
    one.cutFrom !== undefined && responding.filter((other) => !isCutFrom(one, other.node)).length < needed;
  const leader = leading(claiming.filter((one) => !isOutvoted(one)));
  const present = isLeaderless ? responding.filter(({ kind }) => kind !== 'candidate') : responding;
  const together = largestGroup(present, leader, database.traits).filter(({ impaired }) => impaired === undefined);
  const majority = together.length >= needed;
  // A server of a leaderless database can count as connected without a majority, so its list of peers decides.
  const reachTooFew =
    isLeaderless &&
    awake.every(({ peers, serverId }) => peers !== undefined && new Set([serverId, ...peers]).size < needed);
  const known =
    awake.length > 0
      ? isListed && (reachTooFew || !tooEarly(responding, voting, leader, majority))
      : areAllDown(voting, voters, database);
  const state = stateOf(known, majority, leader !== null || isLeaderless);
  const dissent = dissenters(responding, leader);
  return {
    state,
    votes: true,
    voters: state === 'unknown' ? 0 : voters,
    needed: state === 'unknown' ? 0 : needed,
    answering: together.length,
    leader: leader?.node ?? null,
    leaders: leader === null ? [] : [leader.node],
    // Candidates beyond a cut can be in a later term, which the leader never had.
    term: leader === null ? highestTerm(responding) : leader.term,
    voting: nodes(together),
    impaired: responding.flatMap(({ impaired }) => impaired?.message ?? []),
    members,
    asking: (state === 'unknown' ? database.replicas : voting).some((replica) => replica.asking === true),
    disagreeing: nodes(dissent),
    disagreement: dissent.length === 0 ? null : sentence(dissent, leader),
  };
}

/** Whether no voter can respond, while the lab is not simply at rest. */
function areAllDown(voting: readonly Replica[], voters: number, { replicas }: DatabaseView): boolean {
  const isDown = ({ kind }: Replica) => kind === 'gone' || kind === 'frozen' || kind === 'stopped';
  const runs = replicas.some(({ kind, answers }) => kind === 'stopped' || (answers && kind !== 'none'));
  return runs && voters > 0 && voting.length === voters && voting.every(isDown);
}

/**
 * Whether it is too early to report a lost quorum or leader: some voters were never asked or cannot be, and the others
 * report that they are connected to a majority or have a leader.
 */
function tooEarly(
  responding: readonly Replica[],
  voting: readonly Replica[],
  leader: Replica | null,
  majority: boolean,
): boolean {
  const unasked = voting.filter(
    ({ kind, observedAt, mayVote }) => kind === 'unknown' && (observedAt === null || mayVote),
  );
  if (unasked.length === 0 || (majority && leader !== null)) return false;
  // A server that does not report whether it is connected must be if it names a leader.
  if (!majority) return responding.some(({ connected, leader: follows }) => connected ?? follows !== null);
  return responding.some((replica) => unasked.some(({ node }) => node === replica.leader));
}

/** The replica on a node whose server id is still unknown. Not one that says itself that it has no vote yet. */
function unknownServerOn(database: DatabaseView, node: string | null): readonly Replica[] {
  const isOut = ({ kind, votes, foreign }: Replica) =>
    votes === false && (kind === 'none' || kind === 'joining' || foreign === true);
  return database.replicas.filter((replica) => replica.node === node && replica.serverId === null && !isOut(replica));
}

const highestTerm = (replicas: readonly Replica[]): number | null =>
  replicas.reduce<number | null>((max, { term }) => (max === null || (term ?? 0) > max ? term : max), null);

function stateOf(known: boolean, majority: boolean, led: boolean): QuorumState {
  if (!known) return 'unknown';
  if (!majority) return 'lost';
  return led ? 'quorum' : 'no-leader';
}

function leading(awake: readonly Replica[]): Replica | null {
  // A server that cannot write still claims to lead until it is restarted.
  const claims = awake.filter((replica) => replica.leads === true && replica.impaired === undefined);
  return claims.reduce<Replica | null>((best, claim) => (best === null || outranks(claim, best) ? claim : best), null);
}

function outranks(a: Replica, b: Replica): boolean {
  if (a.term !== b.term) return (a.term ?? -1) > (b.term ?? -1);
  return (a.observedAt ?? 0) > (b.observedAt ?? 0);
}

/**
 * The replica with the most reliable list of servers: the leader, then a connected replica, then the one with
 * the longest log.
 */
function listSource(awake: readonly Replica[], leader: Replica | null): Replica | undefined {
  const candidates = awake.filter((replica) => replica.servers.length > 0);
  if (leader !== null && leader.servers.length > 0) return leader;
  return candidates.sort(
    (a, b) => Number(b.connected === true) - Number(a.connected === true) || (b.index ?? 0) - (a.index ?? 0),
  )[0];
}

/**
 * The replicas connected to the leader. Without a leader, the largest group of connected replicas, because the
 * halves of a split cluster do not add up.
 */
function largestGroup(awake: readonly Replica[], leader: Replica | null, traits: Traits): readonly Replica[] {
  const hasCuts = awake.some(({ cutFrom }) => cutFrom !== undefined);
  const around = (centre: Replica) => {
    const near = awake.filter((replica) => replica === centre || linked(replica, centre));
    if (!hasCuts) return near;
    if (traits.needsAllLinks === true) return allLinked(near, centre);
    // No server votes for one with an older log.
    return centre === leader ? near : near.filter(({ index }) => (index ?? 0) <= (centre.index ?? Infinity));
  };
  if (leader !== null && awake.includes(leader))
    // Right after an election, followers still report that they are not connected. A candidate does not follow
    // the leader.
    return around(leader).filter((replica) => replica.role !== 'candidate');
  return awake.map(around).reduce<readonly Replica[]>((best, group) => (group.length > best.length ? group : best), []);
}

/**
 * Those that all reach each other. Where the links leave a choice, the servers' own reports show which one the product
 * has made.
 */
function allLinked(near: readonly Replica[], centre: Replica): readonly Replica[] {
  const rank = (one: Replica) => (one === centre ? 0 : one.impaired === undefined && one.connected !== false ? 1 : 2);
  const group: Replica[] = [];
  for (const one of near.toSorted((a, b) => rank(a) - rank(b)))
    if (group.every(({ node }) => !isCutFrom(one, node))) group.push(one);
  return near.filter((one) => group.includes(one));
}

/**
 * Whether the replica's node is connected. The engine knows this immediately, while a server only notices it
 * after its election timer.
 */
function reachable(replica: Replica): boolean {
  return replica.cut !== true;
}

/** Whether two replicas are connected. They are asked at different times, so both must report a broken connection. */
function linked(a: Replica, b: Replica): boolean {
  if (!reachable(a) || !reachable(b) || isCutFrom(a, b.node)) return false;
  if (a.peers === undefined || b.peers === undefined || a.serverId === null || b.serverId === null) return true;
  return a.peers.includes(b.serverId) || b.peers.includes(a.serverId);
}

/** The replicas that name another leader. Without a leader, all that name one if they do not agree. */
function dissenters(awake: readonly Replica[], leader: Replica | null): readonly Replica[] {
  const naming = awake.filter((replica) => namedLeader(replica) !== null);
  if (leader !== null) return naming.filter((replica) => namedLeader(replica) !== leader.node);
  return new Set(naming.map(namedLeader)).size > 1 ? naming : [];
}

function namedLeader(replica: Replica): string | null {
  return replica.leads === true ? replica.node : replica.leader;
}

function sentence(dissent: readonly Replica[], leader: Replica | null): string {
  const parts = dissent.map((replica) => {
    const term = replica.term === null ? '' : ` in term ${replica.term}`;
    return replica.leads === true
      ? `${replica.node} still claims to lead${term}`
      : `${replica.node} names ${namedLeader(replica)}${term}`;
  });
  if (leader !== null) parts.push(`${leader.node} leads${leader.term === null ? '' : ` in term ${leader.term}`}`);
  return `${parts.join('; ')}.`;
}

function nodes(replicas: readonly Replica[]): readonly string[] {
  return replicas.map((replica) => replica.node);
}
