import { getReplicationStatus } from '../../../shared/verdict/activity.ts';
import { hasElections as hasVotes, type DatabaseView, type Replica } from '../../../shared/model/database.ts';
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
   * Whether the node disagrees with the actual leader. If there is no leader, all voting replicas count as disagreeing.
   */
  readonly disagrees: boolean;
}

const hasData = (replica: Replica): boolean => !['none', 'spare', 'joining'].includes(replica.kind);
const isResponding = (replica: Replica): boolean =>
  hasData(replica) && !['unknown', 'gone', 'stopped', 'frozen'].includes(replica.kind) && replica.answers;

/** Returns the node that a replica considers the leader, or an empty string if it knows none. */
function getBelievedLeader(replica: Replica): string {
  if (replica.leads === true || replica.kind === 'leader') return replica.node;
  return replica.leader ?? '';
}

/**
 * Finds the replica that claims to lead or, of several, the one with the highest term. Returns null if there is none.
 */
function findClaimant(database: DatabaseView): Replica | null {
  let best: Replica | null = null;
  for (const replica of database.replicas) {
    const claimsToLead = isResponding(replica) && getBelievedLeader(replica) === replica.node;
    if (claimsToLead && (best === null || (replica.term ?? 0) > (best.term ?? 0))) best = replica;
  }
  return best;
}

function getUnresponsiveState(replica: Replica): LeaderBelief['state'] {
  if (replica.asking === true) return 'asking';
  if (replica.kind === 'gone' || replica.kind === 'stopped') return 'gone';
  return hasData(replica) ? 'silent' : 'none';
}

function formatLeaderName(believedLeaderName: string, replica: Replica): string | null {
  if (believedLeaderName === '') return replica.votes === false ? null : words.nobody;
  return believedLeaderName === replica.node ? words.itself : believedLeaderName;
}

/**
 * Builds the cell for a leaderless database. Its servers form a group of equals, and each only knows whether it belongs
 * to that group.
 */
function buildGroupBelief(replica: Replica): LeaderBelief {
  const { node, kind, term, observedAt } = replica;
  const belief = { node, observedAt, leader: null };
  if (!isResponding(replica))
    return {
      ...belief,
      state: getUnresponsiveState(replica),
      text: null,
      term: null,
      isCandidate: false,
      disagrees: false,
    };
  // In a leaderless database, the kind `candidate` means that the server is outside the group.
  const disagrees = kind === 'candidate';
  const membershipText = disagrees ? words.outsideGroup : words.inGroup;
  const text = replica.votes === false ? null : membershipText;
  return { ...belief, state: 'answers', text, term, isCandidate: false, disagrees };
}

/**
 * Lists each replica's belief about who leads the database, in the order of the replicas. It first determines the
 * actual leader, and then marks the replicas that contradict it.
 */
export function listLeaderBeliefs(database: DatabaseView): readonly LeaderBelief[] {
  if (database.traits.leaderless === true) return database.replicas.map(buildGroupBelief);
  const hasElections = hasVotes(database);
  const { leaders, leader: quorumLeader } = getQuorum(database);
  // Prefer the leader that `getQuorum` reports, because the highest term does not always decide. For example, both
  // sides of a partition can have a leader, and then the one that clients can reach counts.
  const actualLeader =
    database.replicas.find((replica) => replica.node === quorumLeader && isResponding(replica)) ??
    findClaimant(database);
  return database.replicas.map((replica): LeaderBelief => {
    const responds = isResponding(replica);
    const believedLeader = getBelievedLeader(replica);
    const namesLeader = believedLeader !== '';
    // In a database with elections, a replica is wrong if it names a node other than the actual leader. If the two
    // cannot be compared, only a replica with a vote counts as wrong.
    const isWrongAboutElectedLeader =
      actualLeader !== null && namesLeader ? believedLeader !== actualLeader.node : replica.votes !== false;
    // Without elections, a replica is wrong if it is out of sync or one of several primaries.
    const isOutOfSync = !hasElections && getReplicationStatus(replica, database)?.state === 'outOfSync';
    const isOneOfSeveralPrimaries = leaders.length > 1 && leaders.includes(replica.node);
    const isWrong = hasElections ? isWrongAboutElectedLeader : isOutOfSync || isOneOfSeveralPrimaries;
    return {
      node: replica.node,
      state: responds ? 'answers' : getUnresponsiveState(replica),
      text: responds ? formatLeaderName(believedLeader, replica) : null,
      leader: responds && namesLeader ? believedLeader : null,
      term: responds ? replica.term : null,
      isCandidate: responds && replica.kind === 'candidate',
      observedAt: replica.observedAt,
      disagrees: responds && isWrong,
    };
  });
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
  if (!hasVotes(database)) return explainReplication(database);
  if (database.traits.leaderless === true) return explainGroup(database, listNodes(disagreeing));
  if (disagreeing.length === 0) return null;
  const claimants = responding.filter((belief) => belief.leader === belief.node);
  const actualLeader = claimants.find((belief) => !belief.disagrees);
  if (actualLeader !== undefined) return explainOutdatedNodes(disagreeing, claimants, actualLeader);
  // No node leads. Some still name the former leader, and some are candidates in an election.
  const candidates = responding.filter((belief) => belief.isCandidate);
  const staleBeliefs = responding.filter((belief) => belief.leader !== null && belief.leader !== belief.node);
  const staleLeader = staleBeliefs[0]?.leader ?? null;
  const sentences: string[] = [];
  if (staleLeader !== null) {
    const isUnresponsive = beliefs.some((belief) => belief.node === staleLeader && belief.state !== 'answers');
    const believers = staleBeliefs.filter((belief) => belief.leader === staleLeader).map((belief) => belief.node);
    sentences.push(words.stillNameFormerLeader(believers, staleLeader, isUnresponsive));
  }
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
  const firstDisagreeing = disagreeing[0];
  const namedLeader =
    firstDisagreeing === undefined || firstDisagreeing.leader === null
      ? null
      : `${firstDisagreeing.text}${formatTermSuffix(firstDisagreeing.term)}`;
  return words.haveOutdatedLeader(listNodes(disagreeing), namedLeader, words.nodeLeads(actualLeader.node, termSuffix));
}
