import type { DatabaseView, Impairment, Replica } from '../../../../shared/model/database.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { advise, actionRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { ClusterMember } from './cluster-members.ts';
import type { Lasts } from '../../../core/observers/lasting.ts';
import { explain } from '../../../core/recipes/causes.ts';
import { knownCauses, networkAdvice } from './causes.ts';
import { errorAbout, type Evidence } from './evidence.ts';
import { faultOf, type MemberFault } from './member-faults.ts';
import type { RollingUpgrade } from './rolling-upgrade.ts';

export interface ImpairmentFacts {
  readonly lab: string;
  /** E.g. `LXD`. */
  readonly product: string;
  /** Seconds without a heartbeat after which the product calls a member Offline. */
  readonly offlineThreshold: number;
  /** As each server reports it. */
  readonly database: DatabaseView;
  /** The product's own list; null while unknown. */
  readonly members: readonly ClusterMember[] | null;
  /** Addresses of members that the leader cannot reach. */
  readonly unreachable: ReadonlySet<string>;
  /** Nodes whose daemon says that it is in no cluster. */
  readonly unclustered: readonly string[];
  readonly upgrade: RollingUpgrade | null;
  readonly evidence: Evidence;
  /** Path of dqlite's folder. */
  readonly folder: string;
  readonly lasts: Lasts;
  /** Node of the lab that has this address. */
  readonly nodeAt: (address: string) => string | null;
}

/**
 * Seconds by which a heartbeat can be late in a healthy cluster. The leader writes all heartbeats of a round at its
 * end, so a live member is sometimes Offline for a moment.
 */
const late = 3;

/** Milliseconds in which every voter learns about a new leader. */
const newLeader = 2000;

/** Milliseconds in which a daemon that has joined is asked again. */
const newMember = 2000;

/**
 * Why servers cannot vote, by node. One that is disconnected needs no other reason, and one that does not respond only
 * gets its cause.
 */
export function impairmentsOf(facts: ImpairmentFacts): ReadonlyMap<string, MemberFault> {
  const { database, members, nodeAt } = facts;
  const { leader } = quorumOf(database);
  const memberOn = (node: string | null) => members?.find(({ address }) => nodeAt(address) === node);
  // If the leader itself is Offline, it has not written any heartbeats yet, and the list is older than its election.
  const isCurrent = memberOn(leader)?.status !== 'Offline';
  const found = database.replicas.flatMap((replica) => {
    if (replica.cut === true || replica.kind === 'none' || replica.foreign === true) return [];
    const member = memberOn(replica.node);
    const evidence = facts.evidence.members.find(({ node }) => node === replica.node);
    const fault =
      ofLostData(facts, replica, member) ?? (evidence === undefined ? null : faultOf({ ...facts, leader }, evidence));
    const isUpgrade = fault?.cause === 'blocked' && fault.effect === 'now' && facts.upgrade !== null;
    if (fault !== null && !isUpgrade) return [[replica.node, fault] as const];
    if (!replica.answers && !isUpgrade) return [];
    const listedAs = isCurrent && member !== undefined ? ofMember(facts, replica.node, member, leader) : null;
    const broken = ofConnection(facts, replica, leader) ?? ofFollower(facts, replica, leader);
    const other = listedAs ?? broken;
    // The daemon of an older version stops when it finds a newer one, so this is no network problem.
    const isBehind = (other !== null || isUpgrade) && facts.upgrade?.behind.includes(replica.node) === true;
    const why = ofUpgrade(facts, replica.node, isBehind) ?? other;
    if (why === null) return [];
    const follows = broken === null && leader !== null && (replica.node === leader || replica.leader === leader);
    if (!follows || isUpgrade || why.waitsFor === undefined || listedAs?.cause === 'offline')
      return [[replica.node, why] as const];
    return [[replica.node, { ...why, effect: isBehind ? 'none' : 'clients' }] as const];
  });
  return new Map<string, MemberFault>(found);
}

/** The product calls such a member Online until its offline threshold has passed, although the vote is gone at once. */
function ofLostData(facts: ImpairmentFacts, { node, kind, role }: Replica, member?: ClusterMember): MemberFault | null {
  const { lab, product, members, unclustered, lasts } = facts;
  const isJoining = kind === 'joining' || (members !== null && member === undefined && role !== 'leftover');
  if (isJoining || !unclustered.includes(node) || !lasts(`${node} knows no cluster`, newMember)) return null;
  return {
    cause: 'damaged',
    effect: 'now',
    message: `${product} on ${node} has lost its data, and knows no cluster`,
    ...advise(lab, `Replace ${node}`, { do: 'replace-member', node }),
  };
}

/** A member that waits for the upgrade of others serves no requests. Incus calls those others Blocked. */
function ofUpgrade({ lab, upgrade }: ImpairmentFacts, node: string, isBehind: boolean): Impairment | null {
  if (upgrade === null || !(isBehind || upgrade.waiting.includes(node))) return null;
  const [next] = upgrade.behind;
  return {
    cause: 'blocked',
    message: upgrade.sentence,
    ...advise(lab, '', actionRemedy('upgrade', next)),
    waitsFor: `the upgrade of ${listed(upgrade.behind)}`,
  };
}

function ofMember(
  facts: ImpairmentFacts,
  node: string,
  { status, message }: ClusterMember,
  leader: string | null,
): Impairment | null {
  const { lab, product, offlineThreshold } = facts;
  if (status === 'Blocked')
    return {
      cause: 'blocked',
      message: `${product} calls ${node} Blocked: ${message.toLowerCase()}`,
      ...advise(lab, '', actionRemedy('upgrade', node)),
    };
  if (status !== 'Offline' || (secondsSinceHeartbeat(message) ?? Infinity) < offlineThreshold + late) return null;
  return {
    cause: 'offline',
    message: `${product} calls ${node} Offline: the leader gets no heartbeat from it`,
    ...adviceAbout(facts, node, leader),
  };
}

/** The kernel of the leader's node gets no acknowledgements from this server. */
function ofConnection(
  facts: ImpairmentFacts,
  { node, address, votes }: Replica,
  leader: string | null,
): Impairment | null {
  if (leader === null || leader === node || votes !== true || address === null || !facts.unreachable.has(address))
    return null;
  const quote = errorAbout(facts.evidence, node, leader);
  return {
    cause: 'unreachable',
    message: `${node} does not respond to the leader, ${leader}`,
    ...networkAdvice(node),
    ...(quote === null ? {} : { quote }),
  };
}

/** A voter that knows no leader, although there is one, has no connection to it. */
function ofFollower(
  facts: ImpairmentFacts,
  { node, votes, leads, leader: follows }: Replica,
  leader: string | null,
): Impairment | null {
  if (leader === null || votes !== true || leads !== false || follows !== null) return null;
  if (!facts.lasts(`${node} knows no leader`, newLeader)) return null;
  return {
    cause: 'unreachable',
    message: `${node} receives nothing from the leader, ${leader}`,
    ...adviceAbout(facts, node, leader),
  };
}

const adviceAbout = ({ lab, evidence }: ImpairmentFacts, node: string, leader: string | null): Advice =>
  explain(errorAbout(evidence, node, leader), knownCauses({ lab, evidence, leader }, node));

/**
 * Seconds in LXD's message, e.g. `No heartbeat for 1m11.198987574s (2026-11-20 12:03:04 +0000 UTC)`; null for any other
 * message.
 */
export function secondsSinceHeartbeat(message: string): number | null {
  // oxlint-disable-next-line quorate/own-words -- the words of LXD
  const [, hours = 0, minutes = 0, seconds] = /^No heartbeat for (?:(\d+)h)?(?:(\d+)m)?([\d.]+)s/.exec(message) ?? [];
  return seconds === undefined ? null : Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds);
}

/**
 * The database without the votes that do not count. A leader that works until its next connection or file keeps its
 * vote: it leads until then.
 * @param serves whether the product's API responds on some node. Without a majority it would not, so a majority of the
 *   votes is kept, including the leader's, except those that are known to take no part in commits.
 */
export function withImpairments(
  database: DatabaseView,
  faults: ReadonlyMap<string, MemberFault>,
  serves: boolean,
): DatabaseView {
  const impair = (
    counts: (node: string, cause: Impairment['cause'], effect: MemberFault['effect']) => boolean,
  ): DatabaseView => ({
    ...database,
    replicas: database.replicas.map((replica) => {
      const fault = faults.get(replica.node);
      if (fault === undefined) return replica;
      const { effect, ...impaired } = fault;
      if (serves && effect === 'none') return replica;
      if (serves && effect === 'clients') return { ...replica, refusesClients: impaired.message };
      return counts(replica.node, impaired.cause, effect) ? { ...replica, impaired } : replica;
    }),
  });
  const { answering, needed, voting, leader, state } = quorumOf(impair((_node, _cause, effect) => effect === 'now'));
  if (!serves || (state !== 'quorum' && state !== 'no-leader')) return impair(() => true);
  const voters = voting.filter((node) => faults.has(node) && !keepsVote(faults.get(node)));
  const leaderLast = [...voters.filter((node) => node !== leader), ...voters.filter((node) => node === leader)];
  const kept = new Set(leaderLast.slice(answering - needed));
  return impair((node, cause, effect) => {
    // An election needs new connections, but no new file.
    if (leader === null && cause !== 'cannot-write') return true;
    return !kept.has(node) && !(node === leader && effect === 'later');
  });
}

const keepsVote = (fault?: MemberFault): boolean => fault?.effect === 'clients' || fault?.effect === 'none';
