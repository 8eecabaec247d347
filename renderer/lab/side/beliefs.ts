import { getReplicationStatus } from '../../../shared/verdict/activity.ts';
import { hasVotes, type DatabaseView, type Replica } from '../../../shared/model/database.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { labWords } from '../words.ts';

const words = labWords.beliefs;

/**
 * Which node leads a database, according to one node. This is a cell of the side panel's table "Leader according to
 * each node".
 */
export interface LeaderBelief {
  readonly node: string;
  /**
   * `answers`: the node responds. `asking`: it has not responded yet. `silent`: it did not respond in time. `gone`: the
   * node or its server has exited. `none`: it has no replica.
   */
  readonly state: 'answers' | 'asking' | 'silent' | 'gone' | 'none';
  /**
   * The text of the cell: `itself`, `nobody` or a node's name. For a leaderless database, it says whether the node is
   * in the group. Null if the node is unresponsive, or is a non-voting replica that does not know the leader.
   */
  readonly names: string | null;
  /** The name of the leader according to this node, even if that is the node itself. Null if it reports none. */
  readonly leader: string | null;
  readonly term: number | null;
  /** Whether the node is a candidate that requests votes in this term. */
  readonly asks: boolean;
  readonly observedAt: number | null;
  /**
   * Whether the node disagrees with the actual leader. If there is no leader, all voting replicas count as disagreeing.
   */
  readonly disagrees: boolean;
}

const hasData = (replica: Replica): boolean => !['none', 'spare', 'joining'].includes(replica.kind);
const isResponding = (replica: Replica): boolean =>
  hasData(replica) && !['unknown', 'gone', 'stopped', 'frozen'].includes(replica.kind) && replica.answers;

/** Returns the node that a replica considers the leader, or an empty string. */
function getBelievedLeader(replica: Replica): string {
  if (replica.leads === true || replica.kind === 'leader') return replica.node;
  return replica.leader ?? '';
}

/**
 * Finds the replica that claims to lead or, of several, the one with the highest term. Returns null if there is none.
 */
function findClaimant(database: DatabaseView): Replica | null {
  return database.replicas
    .filter((replica) => isResponding(replica) && getBelievedLeader(replica) === replica.node)
    .reduce<Replica | null>(
      (best, next) => (best !== null && (best.term ?? 0) >= (next.term ?? 0) ? best : next),
      null,
    );
}

function getUnresponsiveState(replica: Replica): LeaderBelief['state'] {
  if (replica.asking === true) return 'asking';
  if (replica.kind === 'gone' || replica.kind === 'stopped') return 'gone';
  return hasData(replica) ? 'silent' : 'none';
}

function formatLeaderName(named: string, replica: Replica): string | null {
  if (named === '') return replica.votes === false ? null : words.nobody;
  return named === replica.node ? words.itself : named;
}

/** Builds the cell for a leaderless database, in which a server only knows whether it belongs to the group. */
function buildGroupBelief(replica: Replica): LeaderBelief {
  const { node, kind, term, observedAt } = replica;
  const cell = { node, observedAt, asks: false, leader: null };
  if (!isResponding(replica))
    return { ...cell, state: getUnresponsiveState(replica), names: null, term: null, disagrees: false };
  const disagrees = kind === 'candidate';
  const names = replica.votes === false ? null : disagrees ? words.outside : words.inside;
  return { ...cell, state: 'answers', names, term, disagrees };
}

/** Lists each replica's opinion of who leads the database, in the order of the replicas. */
export function listLeaderBeliefs(database: DatabaseView): readonly LeaderBelief[] {
  if (database.traits.leaderless === true) return database.replicas.map(buildGroupBelief);
  const votes = hasVotes(database);
  const { leaders, leader: quorumLeader } = getQuorum(database);
  // Prefer the leader that `quorumOf` reports. Terms do not always decide, e.g. between the coordinators on both sides
  // of a cut, and then the reachable one counts.
  const leader =
    database.replicas.find((replica) => replica.node === quorumLeader && isResponding(replica)) ??
    findClaimant(database);
  return database.replicas.map((replica) => {
    const answers = isResponding(replica);
    const believedLeader = getBelievedLeader(replica);
    // Without votes, a replica is wrong if it is out of sync or one of several primaries. With votes, it is wrong if it
    // names another leader, or is a voter while it names no leader or there is none.
    const isWrong = !votes
      ? getReplicationStatus(replica, database)?.state === 'outOfSync' ||
        (leaders.length > 1 && leaders.includes(replica.node))
      : leader === null
        ? votes && replica.votes !== false
        : believedLeader !== ''
          ? believedLeader !== leader.node
          : votes && replica.votes !== false;
    return {
      node: replica.node,
      state: answers ? 'answers' : getUnresponsiveState(replica),
      names: answers ? formatLeaderName(believedLeader, replica) : null,
      leader: answers && believedLeader !== '' ? believedLeader : null,
      term: answers ? replica.term : null,
      asks: answers && replica.kind === 'candidate',
      observedAt: replica.observedAt,
      disagrees: answers && isWrong,
    };
  });
}

const formatTerm = (term: number | null): string => (term === null ? '' : words.inTerm(term));

/**
 * Explains what is wrong in a database with a primary and standbys: a split brain, no reachable primary, or standbys
 * out of sync. Null if nothing is.
 */
function explainReplication(database: DatabaseView): string | null {
  const { state, leaders } = getQuorum(database);
  if (state === 'split') return labWords.sync.split(leaders);
  const outOfSync = database.replicas.flatMap((replica) => {
    const following = getReplicationStatus(replica, database);
    return following?.state === 'outOfSync' ? [labWords.sync.nodeAstray(replica.node, following.why)] : [];
  });
  const [unreachablePrimary] = leaders;
  const problem =
    unreachablePrimary === undefined
      ? labWords.sync.noneActive(database.short)
      : labWords.sync.unreached(unreachablePrimary);
  const sentences = [...(state === 'no-leader' ? [problem] : []), ...outOfSync];
  return sentences.length === 0 ? null : sentences.join(' ');
}

function explainGroup(database: DatabaseView, outside: readonly string[]): string {
  const { voting, needed } = getQuorum(database);
  const others = outside.length === 0 ? [] : [words.areOutside(outside)];
  return [...others, words.group(database.short, voting.length, needed)].join(' ');
}

/**
 * Explains in sentences why the replicas of a database disagree. Returns null if they agree, or if some have not
 * responded yet.
 */
export function explainDisagreement(database: DatabaseView): string | null {
  const cells = listLeaderBeliefs(database).filter((cell) => cell.state !== 'none');
  const responding = cells.filter((cell) => cell.state === 'answers');
  const disagreeing = responding.filter((cell) => cell.disagrees);
  if (cells.some((cell) => cell.state === 'asking')) return null;
  if (responding.length === 0) return cells.length === 0 ? null : words.nobodyAnswers(database.short);
  if (!hasVotes(database)) return explainReplication(database);
  if (database.traits.leaderless === true) return explainGroup(database, listNodes(disagreeing));
  if (disagreeing.length === 0) return null;
  const claims = responding.filter((cell) => cell.leader === cell.node);
  const winner = claims.find((cell) => !cell.disagrees);
  if (winner !== undefined) return explainOutdatedNodes(disagreeing, claims, winner);
  const candidates = responding.filter((cell) => cell.asks);
  const stale = responding.filter((cell) => cell.leader !== null && cell.leader !== cell.node);
  const staleLeader = stale[0]?.leader ?? null;
  const sentences: string[] = [];
  if (staleLeader !== null) {
    const isUnresponsive = cells.some((cell) => cell.node === staleLeader && cell.state !== 'answers');
    const believers = stale.filter((cell) => cell.leader === staleLeader).map((cell) => cell.node);
    sentences.push(words.stillNames(believers, staleLeader, isUnresponsive));
  }
  if (candidates.length > 0) {
    const highestTerm = Math.max(...candidates.map((cell) => cell.term ?? 0));
    sentences.push(words.ask(listNodes(candidates), highestTerm));
  }
  const { needed } = getQuorum(database);
  sentences.push(responding.length < needed ? words.tooFew(responding.length, needed) : words.higherWins);
  return sentences.join(' ');
}

const listNodes = (cells: readonly LeaderBelief[]): readonly string[] => cells.map((cell) => cell.node);

/**
 * Explains a disagreement in which there is a leader (`winner`), but other nodes claim to lead or name an outdated one.
 */
function explainOutdatedNodes(
  disagreeing: readonly LeaderBelief[],
  claims: readonly LeaderBelief[],
  winner: LeaderBelief,
): string {
  const term = formatTerm(winner.term);
  if (claims.length > 1) return words.claims(listNodes(claims), `${winner.node}${term}`);
  const first = disagreeing[0];
  const namedLeader = first === undefined || first.leader === null ? null : `${first.names}${formatTerm(first.term)}`;
  return words.behind(listNodes(disagreeing), namedLeader, words.leads(winner.node, term));
}
