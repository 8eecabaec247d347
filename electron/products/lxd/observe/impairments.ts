import type { DatabaseView, Impairment, Replica } from '../../../../shared/model/database.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { advise, actionRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { ClusterMember } from './cluster-members.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import { explainError } from '../../../core/recipes/causes.ts';
import { listLxdKnownCauses, buildPacketLossAdvice } from './causes.ts';
import { findErrorAboutMember, type ClusterEvidence } from './evidence.ts';
import { diagnoseMember, type MemberFault } from './member-faults.ts';
import type { RollingUpgrade } from './rolling-upgrade.ts';

/** The observations from which {@link findMemberFaults} decides which votes count. */
export interface ImpairmentFacts {
  readonly labName: string;
  /** The product's name, e.g. `LXD`. */
  readonly productName: string;
  /** How long without a heartbeat until the product reports a member as Offline. */
  readonly offlineThresholdSeconds: number;
  /** The database as its servers report it. */
  readonly database: DatabaseView;
  /** The product's own member list, or null while it is unknown. */
  readonly members: readonly ClusterMember[] | null;
  /** Addresses of members that the leader cannot reach. */
  readonly unreachableAddresses: ReadonlySet<string>;
  /** The nodes whose daemon reports that it is not clustered. */
  readonly unclusteredNodes: readonly string[];
  readonly upgrade: RollingUpgrade | null;
  readonly evidence: ClusterEvidence;
  /** The path of dqlite's data directory. */
  readonly dqliteFolder: string;
  /** Returns whether the named condition has persisted for the given number of milliseconds. */
  readonly hasPersisted: HasPersisted;
  /** Returns the lab node that has this address, or null. */
  readonly findNodeByAddress: (address: string) => string | null;
}

/**
 * How late a heartbeat can be in a healthy cluster. The leader records the heartbeats of a round only when the round
 * ends, so a live member is sometimes Offline for a moment.
 */
const heartbeatGraceSeconds = 3;

/** The time within which every voter learns of a new leader. */
const newLeaderGraceMs = 2000;

/** The time within which a daemon that has just joined is polled again. */
const newMemberGraceMs = 2000;

/**
 * Finds the members of an LXD or Incus cluster that have a fault, and returns each fault by node name. A `MemberFault`
 * is an `Impairment` together with its effect on the member's vote, if that is known. {@link applyMemberFaults} acts on
 * the effect.
 */
export function findMemberFaults(facts: ImpairmentFacts): ReadonlyMap<string, MemberFault> {
  const { database, members, findNodeByAddress } = facts;
  const { leader } = getQuorum(database);
  const findMember = (node: string | null) => members?.find(({ address }) => findNodeByAddress(address) === node);
  // If the list reports the leader itself as Offline, the leader has not recorded any heartbeats yet. All statuses then
  // predate its election.
  const isListCurrent = findMember(leader)?.status !== 'Offline';
  const faults = new Map<string, MemberFault>();
  for (const replica of database.replicas) {
    const hasNoReplica = replica.kind === 'none';
    const isInOtherCluster = replica.foreign === true;
    if (replica.cut === true || hasNoReplica || isInOtherCluster) continue;
    const fault = detectMemberFault(facts, { replica, member: findMember(replica.node), leader, isListCurrent });
    if (fault !== null) faults.set(replica.node, fault);
  }
  return faults;
}

/** What is known about the member that {@link detectMemberFault} examines. */
interface ExaminedMember {
  readonly replica: Replica;
  /** Its entry in the member list, if it has one. */
  readonly member: ClusterMember | undefined;
  readonly leader: string | null;
  /** Whether the statuses in the member list can be trusted. */
  readonly isListCurrent: boolean;
}

/**
 * Returns the first of these that applies to a member, or null:
 * 1. a root cause in its files and logs, such as a full disk;
 * 2. a rolling upgrade that blocks it;
 * 3. a symptom, such as a missing heartbeat.
 */
function detectMemberFault(
  facts: ImpairmentFacts,
  { replica, member, leader, isListCurrent }: ExaminedMember,
): MemberFault | null {
  const evidence = facts.evidence.members.find(({ node }) => node === replica.node);
  const rootCause =
    detectLostData(facts, replica, member) ??
    (evidence === undefined ? null : diagnoseMember({ ...facts, leader }, evidence));
  // During a rolling upgrade, a daemon that fails to start because of its version is reported as part of the upgrade.
  const isStartBlockedByUpgrade =
    rootCause?.cause === 'blocked' && rootCause.effect === 'now' && facts.upgrade !== null;
  if (rootCause !== null && !isStartBlockedByUpgrade) return rootCause;
  // An unresponsive member only has a fault if its root cause is known.
  if (!replica.answers && !isStartBlockedByUpgrade) return null;
  const statusImpairment =
    isListCurrent && member !== undefined ? detectBadStatus(facts, replica.node, member, leader) : null;
  const linkImpairment =
    detectUnreachableVoter(facts, replica, leader) ?? detectLeaderlessVoter(facts, replica, leader);
  const symptom = statusImpairment ?? linkImpairment;
  // A daemon with an older version stops when it finds a newer one, so its symptoms are attributed to the upgrade, not
  // to the network.
  const isOutdated = facts.upgrade?.outdatedNodes.includes(replica.node) === true;
  const isOutdatedWithSymptom = isOutdated && (symptom !== null || isStartBlockedByUpgrade);
  const impairment = detectUpgradeWait(facts, replica.node, isOutdatedWithSymptom) ?? symptom;
  if (impairment === null) return null;
  const waitsForUpgrade = impairment.waitsFor !== undefined;
  const followsLeader =
    linkImpairment === null && leader !== null && (replica.node === leader || replica.leader === leader);
  const isOffline = statusImpairment?.cause === 'offline';
  const votesWhileWaiting = waitsForUpgrade && followsLeader && !isOffline && !isStartBlockedByUpgrade;
  if (!votesWhileWaiting) return impairment;
  // An outdated member still serves clients while it waits. An upgraded member refuses them.
  return { ...impairment, effect: isOutdatedWithSymptom ? 'none' : 'clients' };
}

/**
 * Detects a member whose daemon has lost its data. The product reports it as Online until the offline threshold has
 * passed, although its vote is gone at once.
 */
function detectLostData(
  facts: ImpairmentFacts,
  { node, kind, role }: Replica,
  member?: ClusterMember,
): MemberFault | null {
  const { labName, productName, members, unclusteredNodes, hasPersisted } = facts;
  // A leftover is a Raft server that is no longer a member, so it is not expected in the member list.
  const isNotListedYet = members !== null && member === undefined && role !== 'leftover';
  const isJoining = kind === 'joining' || isNotListedYet;
  if (isJoining || !unclusteredNodes.includes(node)) return null;
  if (!hasPersisted(`${node} knows no cluster`, newMemberGraceMs)) return null;
  return {
    cause: 'damaged',
    effect: 'now',
    message: `${productName} on ${node} has lost its data, and knows no cluster`,
    ...advise(labName, `Replace ${node}`, { do: 'replace-member', node }),
  };
}

/**
 * Returns the impairment of a member during a rolling upgrade, or null if the upgrade does not affect it. An upgraded
 * member is affected too, because it waits for the others and serves no requests.
 */
function detectUpgradeWait(
  { labName, upgrade }: ImpairmentFacts,
  node: string,
  isOutdatedWithSymptom: boolean,
): Impairment | null {
  if (upgrade === null || !(isOutdatedWithSymptom || upgrade.waitingNodes.includes(node))) return null;
  const [nextToUpgrade] = upgrade.outdatedNodes;
  return {
    cause: 'blocked',
    message: upgrade.progressSentence,
    ...advise(labName, /* introduction */ '', actionRemedy('upgrade', nextToUpgrade)),
    waitsFor: `the upgrade of ${formatList(upgrade.outdatedNodes)}`,
  };
}

/** Detects a member that the product reports as Blocked, or as Offline for longer than a late heartbeat explains. */
function detectBadStatus(
  facts: ImpairmentFacts,
  node: string,
  { status, message }: ClusterMember,
  leader: string | null,
): Impairment | null {
  const { labName, productName, offlineThresholdSeconds } = facts;
  if (status === 'Blocked')
    return {
      cause: 'blocked',
      message: `${productName} calls ${node} Blocked: ${message.toLowerCase()}`,
      ...advise(labName, /* introduction */ '', actionRemedy('upgrade', node)),
    };
  if (status !== 'Offline') return null;
  const secondsSinceHeartbeat = parseSecondsSinceHeartbeat(message) ?? Infinity;
  if (secondsSinceHeartbeat < offlineThresholdSeconds + heartbeatGraceSeconds) return null;
  return {
    cause: 'offline',
    message: `${productName} calls ${node} Offline: the leader gets no heartbeat from it`,
    ...adviseOnMember(facts, node, leader),
  };
}

/** Detects a voter from which the kernel of the leader's node receives no TCP acknowledgements. */
function detectUnreachableVoter(
  facts: ImpairmentFacts,
  { node, address, votes }: Replica,
  leader: string | null,
): Impairment | null {
  if (leader === null || leader === node) return null;
  if (votes !== true || address === null || !facts.unreachableAddresses.has(address)) return null;
  const quote = findErrorAboutMember(facts.evidence, node, leader);
  return {
    cause: 'unreachable',
    message: `${node} does not respond to the leader, ${leader}`,
    ...buildPacketLossAdvice(node),
    ...(quote === null ? {} : { quote }),
  };
}

/** Detects a voter that knows no leader although there is one, which means that it has no connection to the leader. */
function detectLeaderlessVoter(
  facts: ImpairmentFacts,
  { node, votes, leads, leader: knownLeader }: Replica,
  leader: string | null,
): Impairment | null {
  if (leader === null || votes !== true || leads !== false || knownLeader !== null) return null;
  if (!facts.hasPersisted(`${node} knows no leader`, newLeaderGraceMs)) return null;
  return {
    cause: 'unreachable',
    message: `${node} receives nothing from the leader, ${leader}`,
    ...adviseOnMember(facts, node, leader),
  };
}

const adviseOnMember = ({ labName, evidence }: ImpairmentFacts, node: string, leader: string | null): Advice =>
  explainError(findErrorAboutMember(evidence, node, leader), listLxdKnownCauses({ labName, evidence, leader }, node));

/**
 * Parses the seconds from LXD's status message, e.g. `No heartbeat for 1m11.198987574s (2026-11-20 12:03:04 +0000
 * UTC)`. Returns null for any other message.
 */
export function parseSecondsSinceHeartbeat(message: string): number | null {
  // oxlint-disable-next-line quorate/own-words -- the words of LXD
  const [, hours = 0, minutes = 0, seconds] = /^No heartbeat for (?:(\d+)h)?(?:(\d+)m)?([\d.]+)s/.exec(message) ?? [];
  return seconds === undefined ? null : Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds);
}

/**
 * Marks the impaired replicas in the database view, so that their votes do not count. If no member serves requests,
 * every fault takes the vote away. Otherwise the `effect` of the fault decides:
 * - `now`: the vote does not count.
 * - `clients`: the vote counts, but the member refuses clients.
 * - `none`: the vote counts, and the replica is not marked.
 * - `later`, or `effect` is missing: the voter is only suspected.
 *
 * A member that serves requests proves that there is a majority, so as many suspected voters keep their votes as that
 * majority needs. A leader whose fault only takes effect `later` keeps its vote too. If the faults with the effect
 * `now` already leave the quorum lost or unknown, no suspected voter keeps its vote.
 */
export function applyMemberFaults(
  database: DatabaseView,
  faults: ReadonlyMap<string, MemberFault>,
  isAnyMemberServing: boolean,
): DatabaseView {
  // Returns the view with the faults that `shouldImpair` selects marked. While a member serves requests, faults with
  // the effect `none` or `clients` are never selected.
  const withImpairments = (
    shouldImpair: (node: string, cause: Impairment['cause'], effect: MemberFault['effect']) => boolean,
  ): DatabaseView => ({
    ...database,
    replicas: database.replicas.map((replica) => {
      const fault = faults.get(replica.node);
      if (fault === undefined) return replica;
      const { effect, ...impaired } = fault;
      if (isAnyMemberServing && effect === 'none') return replica;
      if (isAnyMemberServing && effect === 'clients') return { ...replica, refusesClients: impaired.message };
      return shouldImpair(replica.node, impaired.cause, effect) ? { ...replica, impaired } : replica;
    }),
  });
  const withCertainFaults = withImpairments((_node, _cause, effect) => effect === 'now');
  const {
    answering: workingVoterCount,
    needed: quorumSize,
    voting: workingVoters,
    leader,
    state,
  } = getQuorum(withCertainFaults);
  const hasMajority = state === 'quorum' || state === 'no-leader';
  if (!isAnyMemberServing || !hasMajority) return withImpairments(() => true);
  const suspectedVoters = workingVoters.filter((node) => faults.has(node) && !isHarmlessToVote(faults.get(node)));
  const suspectsWithLeaderLast = [
    ...suspectedVoters.filter((node) => node !== leader),
    ...suspectedVoters.filter((node) => node === leader),
  ];
  // Suspected voters lose their votes in this order, but only as many as the majority can spare. The rest keep theirs.
  const spareVoteCount = workingVoterCount - quorumSize;
  const votersNeededForMajority = new Set(suspectsWithLeaderLast.slice(spareVoteCount));
  return withImpairments((node, cause, effect) => {
    // Without a leader, a suspected voter can only keep its vote if its fault is that it cannot write to disk. Such a
    // voter can still take part in an election, which needs new connections, but no new file.
    if (leader === null && cause !== 'cannot-write') return true;
    const isStillLeading = node === leader && effect === 'later';
    return !votersNeededForMajority.has(node) && !isStillLeading;
  });
}

const isHarmlessToVote = (fault?: MemberFault): boolean => fault?.effect === 'clients' || fault?.effect === 'none';
