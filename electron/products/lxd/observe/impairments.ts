import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Impairment, Replica } from '../../../../shared/model/replica.ts';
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
 * is an `Impairment` together with its `effect` on the member, which {@link applyMemberFaults} acts on:
 * - `now`: it has stopped taking part in commits.
 * - `later`: it takes part until it needs a new connection or file.
 * - `clients`: it votes, but serves no requests.
 * - `none`: it votes and serves requests.
 * - missing: only a symptom is known, so it may still vote.
 */
export function findMemberFaults(facts: ImpairmentFacts): ReadonlyMap<string, MemberFault> {
  const { database, members, findNodeByAddress } = facts;
  const { leader } = getQuorum(database);
  const findMember = (node: string | null) => members?.find(({ address }) => findNodeByAddress(address) === node);
  // If the list reports the leader itself as Offline, the leader has not recorded any heartbeats yet. All statuses then
  // predate its election. `listLxdDiagnoses` reports it if that lasts.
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
function detectMemberFault(facts: ImpairmentFacts, examined: ExaminedMember): MemberFault | null {
  const { replica, member, leader } = examined;
  const evidence = facts.evidence.members.find(({ node }) => node === replica.node);
  const rootCause =
    detectLostData(facts, replica, member) ??
    (evidence === undefined ? null : diagnoseMember({ ...facts, leader }, evidence));
  // `diagnoseMember` reports a daemon that does not start because its version is too old as `blocked` and `now`. During
  // a rolling upgrade that is expected, so it is reported as part of the upgrade.
  const isTooOldToStart = rootCause?.cause === 'blocked' && rootCause.effect === 'now';
  const isStartBlockedByUpgrade = isTooOldToStart && facts.upgrade !== null;
  if (rootCause !== null && !isStartBlockedByUpgrade) return rootCause;
  // An unresponsive member only has a fault if its root cause is known.
  if (!replica.answers && !isStartBlockedByUpgrade) return null;
  const symptoms = detectSymptoms(facts, examined);
  return detectUpgradeFault(facts, examined, symptoms, isStartBlockedByUpgrade) ?? symptoms.status ?? symptoms.link;
}

/** The signs that a member does not work, without a known root cause. */
interface Symptoms {
  /** The product reports it as Blocked or Offline. */
  readonly status: Impairment | null;
  /** It is a voter without a connection to the leader. */
  readonly link: Impairment | null;
}

function detectSymptoms(facts: ImpairmentFacts, { replica, member, leader, isListCurrent }: ExaminedMember): Symptoms {
  return {
    status: isListCurrent && member !== undefined ? detectBadStatus(facts, replica.node, member, leader) : null,
    link: detectUnreachableVoter(facts, replica, leader) ?? detectLeaderlessVoter(facts, replica, leader),
  };
}

/**
 * Returns the fault of a member that waits for a rolling upgrade to finish, or null. The fault only has an `effect` if
 * the member is known to vote while it waits.
 */
function detectUpgradeFault(
  facts: ImpairmentFacts,
  { replica, leader }: ExaminedMember,
  symptoms: Symptoms,
  isStartBlockedByUpgrade: boolean,
): MemberFault | null {
  // The symptoms of a member with the older version are attributed to the upgrade, not to the network, because its
  // daemon can stop when it finds a newer one.
  const isOutdated = facts.upgrade?.outdatedNodes.includes(replica.node) === true;
  const hasSymptom = symptoms.status !== null || symptoms.link !== null || isStartBlockedByUpgrade;
  const isOutdatedWithSymptom = isOutdated && hasSymptom;
  const impairment = detectUpgradeWait(facts, replica.node, isOutdatedWithSymptom);
  if (impairment === null) return null;
  const followsLeader =
    symptoms.link === null && leader !== null && (replica.node === leader || replica.leader === leader);
  const isOffline = symptoms.status?.cause === 'offline';
  const stillVotes = followsLeader && !isOffline && !isStartBlockedByUpgrade;
  if (!stillVotes) return impairment;
  // An outdated member whose daemon has not stopped still serves clients. An upgraded member refuses them.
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
 * Returns the impairment of a member that waits for a rolling upgrade to finish: an outdated member with a symptom, or
 * an upgraded member, which serves no requests until all others are upgraded too. Returns null for any other member.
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
 * Marks the replicas whose votes do not count as `impaired`. If no member serves requests, every fault takes the vote
 * away. Otherwise the `effect` of the fault decides:
 * - `now`: the vote does not count.
 * - `clients`, `none`: the vote counts.
 * - `later`, or missing: the voter is a *suspect*, which may or may not still vote.
 *
 * Suspects lose their votes too, but a member that serves requests proves that there is a majority. So as many suspects
 * keep their votes as that majority needs, provided that the faults with the effect `now` leave one at all.
 */
export function applyMemberFaults(
  database: DatabaseView,
  faults: ReadonlyMap<string, MemberFault>,
  isAnyMemberServing: boolean,
): DatabaseView {
  const withImpairments = (losesVote: LosesVote): DatabaseView => ({
    ...database,
    replicas: database.replicas.map((replica) =>
      applyFault(replica, faults.get(replica.node), isAnyMemberServing, losesVote),
    ),
  });
  // Count the votes as if all suspects still voted.
  const bestCaseQuorum = getQuorum(withImpairments((_node, _cause, effect) => effect === 'now'));
  const { leader, state } = bestCaseQuorum;
  // In the state `no-leader`, a majority works but has not elected a leader yet.
  const hasMajority = state === 'quorum' || state === 'no-leader';
  if (!isAnyMemberServing || !hasMajority) return withImpairments(() => true);
  const neededSuspects = findSuspectsNeededForMajority(bestCaseQuorum, faults);
  return withImpairments((node, cause, effect) => {
    // Without a leader, a vote is only of use in an election, which needs new connections, but no new file. So only a
    // suspect that cannot write to disk can keep its vote.
    if (leader === null && cause !== 'cannot-write') return true;
    const isStillLeading = node === leader && effect === 'later';
    return !neededSuspects.has(node) && !isStillLeading;
  });
}

/** Decides whether a fault takes away the vote of the member on `node`. */
type LosesVote = (node: string, cause: Impairment['cause'], effect: MemberFault['effect']) => boolean;

/**
 * Marks a replica as impaired if its fault takes away its vote. While a member serves requests, the effects `none` and
 * `clients` never do.
 */
function applyFault(
  replica: Replica,
  fault: MemberFault | undefined,
  isAnyMemberServing: boolean,
  losesVote: LosesVote,
): Replica {
  if (fault === undefined) return replica;
  const { effect, ...impaired } = fault;
  if (isAnyMemberServing && effect === 'none') return replica;
  if (isAnyMemberServing && effect === 'clients') return { ...replica, refusesClients: impaired.message };
  return losesVote(replica.node, impaired.cause, effect) ? { ...replica, impaired } : replica;
}

/**
 * Returns the suspects without whose votes there would be no majority, preferring the leader. With three working voters
 * and two suspects, the majority can spare one vote, so one suspect is needed.
 */
function findSuspectsNeededForMajority(
  { voting: workingVoters, answering: workingVoterCount, needed: quorumSize, leader }: ReturnType<typeof getQuorum>,
  faults: ReadonlyMap<string, MemberFault>,
): ReadonlySet<string> {
  const suspects = workingVoters.filter((node) => faults.has(node) && !isHarmlessToVote(faults.get(node)));
  const suspectsWithLeaderLast = [
    ...suspects.filter((node) => node !== leader),
    ...suspects.filter((node) => node === leader),
  ];
  const spareVoteCount = workingVoterCount - quorumSize;
  return new Set(suspectsWithLeaderLast.slice(spareVoteCount));
}

const isHarmlessToVote = (fault?: MemberFault): boolean => fault?.effect === 'clients' || fault?.effect === 'none';
