import { getReplicationStatus } from '../../../shared/verdict/activity.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { labWords } from '../words.ts';

const words = labWords.leaderReports;

/**
 * A belief: which node leads a database, according to one node. It fills one cell of the side panel's table "Leader
 * according to each node".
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
   * in the group of servers. Null if the node is unresponsive, or is a non-voting replica that does not know the
   * leader.
   */
  readonly text: string | null;
  /** The name of the leader according to this node, even if that is the node itself. Null if it reports none. */
  readonly leader: string | null;
  readonly term: number | null;
  /** Whether the node is a candidate that requests votes in this term. */
  readonly isCandidate: boolean;
  readonly observedAt: number | null;
  /**
   * Whether the cell is marked as wrong. In a database with elections, the node does not name the actual leader. With a
   * primary, it is out of sync or one of several primaries. In a leaderless database, it is outside the group.
   */
  readonly disagrees: boolean;
}

/** The believed leader of a replica that knows none. */
const noLeader = '';

/**
 * Lists each replica's belief about who leads the database, in the order of the replicas. There are three kinds of
 * database: one that elects its leader, one with a primary and standbys, and a leaderless one, whose servers vote to
 * form a group of equals.
 */
export function listLeaderBeliefs(database: DatabaseView): readonly LeaderBelief[] {
  const actualLeader = findActualLeader(database);
  return database.replicas.map((replica) => {
    if (!isResponding(replica)) return buildUnresponsiveBelief(replica);
    if (database.traits.leaderless === true) return buildGroupBelief(replica);
    const disagrees = hasElections(database)
      ? isWrongAboutElectedLeader(replica, actualLeader)
      : isOutOfSyncOrSplit(replica, database);
    return buildLeaderBelief(replica, disagrees);
  });
}

/** False if the node has no replica (`none`), is a member that stores no data (`spare`), or is still `joining`. */
const hasData = (replica: Replica): boolean => !['none', 'spare', 'joining'].includes(replica.kind);
const isResponding = (replica: Replica): boolean =>
  hasData(replica) && !['unknown', 'gone', 'stopped', 'frozen'].includes(replica.kind) && replica.answers;

/** Returns the node that a replica considers the leader, or `noLeader`. */
function getBelievedLeader(replica: Replica): string {
  if (replica.leads === true || replica.kind === 'leader') return replica.node;
  return replica.leader ?? noLeader;
}

/**
 * Finds the replica that really leads, or null. That is the leader that `getQuorum` reports, if it responds. Otherwise
 * it is the replica with the highest term among those that claim to lead.
 */
function findActualLeader(database: DatabaseView): Replica | null {
  const { leader } = getQuorum(database);
  const responding = database.replicas.filter(isResponding);
  return responding.find(({ node }) => node === leader) ?? findNewestClaimant(responding);
}

function findNewestClaimant(replicas: readonly Replica[]): Replica | null {
  let newest: Replica | null = null;
  for (const replica of replicas) {
    const claimsToLead = getBelievedLeader(replica) === replica.node;
    if (claimsToLead && (newest === null || (replica.term ?? 0) > (newest.term ?? 0))) newest = replica;
  }
  return newest;
}

/**
 * Whether a replica names another node than the actual leader. A voter is also wrong if it names no leader, or if there
 * is none. A replica without a vote is not expected to know the leader.
 */
function isWrongAboutElectedLeader(replica: Replica, actualLeader: Replica | null): boolean {
  const believedLeader = getBelievedLeader(replica);
  if (actualLeader === null || believedLeader === noLeader) return replica.votes !== false;
  return believedLeader !== actualLeader.node;
}

/** Whether a replica is a standby that is out of sync, or one of several primaries. */
function isOutOfSyncOrSplit(replica: Replica, database: DatabaseView): boolean {
  const { leaders: primaries } = getQuorum(database);
  const isOneOfSeveralPrimaries = primaries.length > 1 && primaries.includes(replica.node);
  return getReplicationStatus(replica, database)?.state === 'outOfSync' || isOneOfSeveralPrimaries;
}

function buildUnresponsiveBelief(replica: Replica): LeaderBelief {
  const { node, observedAt } = replica;
  const state = getUnresponsiveState(replica);
  return { node, state, text: null, leader: null, term: null, isCandidate: false, observedAt, disagrees: false };
}

function getUnresponsiveState(replica: Replica): LeaderBelief['state'] {
  if (replica.asking === true) return 'asking';
  if (replica.kind === 'gone' || replica.kind === 'stopped') return 'gone';
  return hasData(replica) ? 'silent' : 'none';
}

/** Builds the belief of a server of a leaderless database, which only knows whether it belongs to the group. */
function buildGroupBelief({ node, kind, votes, term, observedAt }: Replica): LeaderBelief {
  // In a leaderless database, the kind `candidate` means that the server is outside the group.
  const isOutsideGroup = kind === 'candidate';
  const membershipText = isOutsideGroup ? words.outsideGroup : words.inGroup;
  const text = votes === false ? null : membershipText;
  return {
    node,
    state: 'answers',
    text,
    leader: null,
    term,
    isCandidate: false,
    observedAt,
    disagrees: isOutsideGroup,
  };
}

function buildLeaderBelief(replica: Replica, disagrees: boolean): LeaderBelief {
  const believedLeader = getBelievedLeader(replica);
  return {
    node: replica.node,
    state: 'answers',
    text: formatLeaderName(believedLeader, replica),
    leader: believedLeader === noLeader ? null : believedLeader,
    term: replica.term,
    isCandidate: replica.kind === 'candidate',
    observedAt: replica.observedAt,
    disagrees,
  };
}

function formatLeaderName(believedLeader: string, replica: Replica): string | null {
  if (believedLeader === noLeader) return replica.votes === false ? null : words.nobody;
  return believedLeader === replica.node ? words.itself : believedLeader;
}

const formatTermSuffix = (term: number | null): string => (term === null ? '' : words.inTerm(term));

/**
 * Explains what is wrong in a database with a primary and standbys: a split brain, no reachable primary, or standbys
 * out of sync. Null if nothing is.
 */
function explainReplication(database: DatabaseView): string | null {
  const { state, leaders } = getQuorum(database);
  if (state === 'split') return labWords.sync.split(leaders);
  const outOfSync = database.replicas.flatMap((replica) => {
    const status = getReplicationStatus(replica, database);
    return status?.state === 'outOfSync' ? [labWords.sync.nodeOutOfSync(replica.node, status.reason)] : [];
  });
  // In the state `no-leader`, a primary that is still listed is one that clients cannot reach.
  const [unreachablePrimary] = leaders;
  const noPrimaryText =
    unreachablePrimary === undefined
      ? labWords.sync.noPrimary(database.short)
      : labWords.sync.activeButUnreachable(unreachablePrimary);
  const sentences = [...(state === 'no-leader' ? [noPrimaryText] : []), ...outOfSync];
  return sentences.length === 0 ? null : sentences.join(' ');
}

/** Explains a leaderless database: which nodes are outside its group, and how many votes it has and needs. */
function explainGroup(database: DatabaseView, outsideNodes: readonly string[]): string {
  const { voting, needed: neededVotes } = getQuorum(database);
  const outsideSentences = outsideNodes.length === 0 ? [] : [words.nodesOutsideGroup(outsideNodes)];
  return [...outsideSentences, words.groupVotes(database.short, voting.length, neededVotes)].join(' ');
}

/**
 * Explains in sentences why the replicas of a database disagree. Returns null if they agree, or if some have not
 * responded yet. A leaderless database is explained even if its replicas agree.
 */
export function explainDisagreement(database: DatabaseView): string | null {
  const beliefs = listLeaderBeliefs(database).filter((belief) => belief.state !== 'none');
  const responding = beliefs.filter((belief) => belief.state === 'answers');
  const disagreeing = responding.filter((belief) => belief.disagrees);
  if (beliefs.some((belief) => belief.state === 'asking')) return null;
  if (responding.length === 0) return beliefs.length === 0 ? null : words.noReplicaResponds(database.short);
  if (!hasElections(database)) return explainReplication(database);
  if (database.traits.leaderless === true) return explainGroup(database, listNodes(disagreeing));
  if (disagreeing.length === 0) return null;
  // Of the nodes that claim to lead, only the actual leader is not marked as wrong.
  const claimants = responding.filter((belief) => belief.leader === belief.node);
  const actualLeader = claimants.find((belief) => !belief.disagrees);
  return actualLeader === undefined
    ? explainMissingLeader(database, beliefs)
    : explainOutdatedNodes(disagreeing, claimants, actualLeader);
}

/**
 * Explains a database in which no node leads: who still names the former leader, who asks for votes, and whether enough
 * nodes respond for an election.
 */
function explainMissingLeader(database: DatabaseView, beliefs: readonly LeaderBelief[]): string {
  const responding = beliefs.filter((belief) => belief.state === 'answers');
  const sentences: string[] = [];
  const outdatedBeliefs = responding.filter((belief) => belief.leader !== null && belief.leader !== belief.node);
  const formerLeader = outdatedBeliefs[0]?.leader ?? null;
  if (formerLeader !== null) {
    const isUnresponsive = beliefs.some((belief) => belief.node === formerLeader && belief.state !== 'answers');
    const believers = listNodes(outdatedBeliefs.filter((belief) => belief.leader === formerLeader));
    sentences.push(words.stillNameFormerLeader(believers, formerLeader, isUnresponsive));
  }
  const candidates = responding.filter((belief) => belief.isCandidate);
  if (candidates.length > 0) {
    const highestTerm = Math.max(...candidates.map((belief) => belief.term ?? 0));
    sentences.push(words.askForVotes(listNodes(candidates), highestTerm));
  }
  const { needed: neededVotes } = getQuorum(database);
  sentences.push(
    responding.length < neededVotes ? words.tooFewToElect(responding.length, neededVotes) : words.higherTermWins,
  );
  return sentences.join(' ');
}

const listNodes = (beliefs: readonly LeaderBelief[]): readonly string[] => beliefs.map((belief) => belief.node);

/**
 * Explains a disagreement in which there is a leader, but other nodes claim to lead, or name an outdated leader or
 * none.
 */
function explainOutdatedNodes(
  disagreeing: readonly LeaderBelief[],
  claimants: readonly LeaderBelief[],
  actualLeader: LeaderBelief,
): string {
  const termSuffix = formatTermSuffix(actualLeader.term);
  if (claimants.length > 1) return words.severalClaimToLead(listNodes(claimants), `${actualLeader.node}${termSuffix}`);
  // The sentence lists all disagreeing nodes, but only quotes the leader that the first one names.
  const [firstDisagreeing] = disagreeing;
  const namedLeader =
    firstDisagreeing === undefined || firstDisagreeing.leader === null
      ? null
      : `${firstDisagreeing.leader}${formatTermSuffix(firstDisagreeing.term)}`;
  return words.haveOutdatedLeader(listNodes(disagreeing), namedLeader, words.nodeLeads(actualLeader.node, termSuffix));
}
