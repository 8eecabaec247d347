import type { DatabaseView, Impairment, Replica } from '../../../../shared/model/database.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { advise, actionRemedy } from '../../../../shared/verdict/remedy.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { ClusterMember } from './cluster-members.ts';
import type { Lasts } from '../../../observe/lasting.ts';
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
  readonly upgrade: RollingUpgrade | null;
  readonly lasts: Lasts;
  /** Node of the lab that has this address. */
  readonly nodeAt: (address: string) => string | null;
}

/**
 * Seconds by which a heartbeat can be late in a healthy cluster. The leader writes all heartbeats of a round at its end, so a live member is
 * sometimes Offline for a moment.
 */
const late = 3;

/** Milliseconds in which every voter learns about a new leader. */
const newLeader = 2000;

/** Why servers that respond cannot vote, by node. Servers that are disconnected or do not respond need no other reason. */
export function impairmentsOf(facts: ImpairmentFacts): ReadonlyMap<string, Impairment> {
  const { database, members, nodeAt } = facts;
  const { leader } = quorumOf(database);
  const memberOn = (node: string | null) => members?.find(({ address }) => nodeAt(address) === node);
  // If the leader itself is Offline, it has not written any heartbeats yet, and the list is older than its election.
  const isCurrent = memberOn(leader)?.status !== 'Offline';
  const found = database.replicas.flatMap((replica) => {
    if (!replica.answers || replica.cut === true || replica.kind === 'none') return [];
    const member = memberOn(replica.node);
    const other =
      (isCurrent && member !== undefined ? ofMember(facts, replica.node, member) : null) ??
      ofConnection(facts, replica, leader) ??
      ofFollower(facts, replica, leader);
    // The daemon of an older version stops when it finds a newer one, so this is no network problem.
    const isBehind = other !== null && facts.upgrade?.behind.includes(replica.node) === true;
    const why = ofUpgrade(facts, replica.node, isBehind) ?? other;
    return why === null ? [] : [[replica.node, why] as const];
  });
  return new Map(found);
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
  { lab, product, offlineThreshold }: ImpairmentFacts,
  node: string,
  { status, message }: ClusterMember,
): Impairment | null {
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
    ...unheardAdvice(lab, node),
  };
}

/** The kernel of the leader's node gets no acknowledgements from this server. */
function ofConnection(
  { lab, unreachable }: ImpairmentFacts,
  { node, address, votes }: Replica,
  leader: string | null,
): Impairment | null {
  if (leader === null || leader === node || votes !== true || address === null || !unreachable.has(address))
    return null;
  return {
    cause: 'unreachable',
    message: `${node} does not respond to the leader, ${leader}`,
    ...unheardAdvice(lab, node),
  };
}

/** A voter that knows no leader, although there is one, has no connection to it. */
function ofFollower(
  { lab, lasts }: ImpairmentFacts,
  { node, votes, leads, leader: follows }: Replica,
  leader: string | null,
): Impairment | null {
  if (leader === null || votes !== true || leads !== false || follows !== null) return null;
  if (!lasts(`${node} knows no leader`, newLeader)) return null;
  return {
    cause: 'unreachable',
    message: `${node} receives nothing from the leader, ${leader}`,
    ...unheardAdvice(lab, node),
  };
}

const unheardAdvice = (lab: string, node: string) =>
  advise(lab, `Check the network of ${node}. If it works`, { do: 'restart', nodes: [node] });

/** Seconds in LXD's message, e.g. `No heartbeat for 1m11.198987574s (2026-11-20 12:03:04 +0000 UTC)`; null for any other message. */
export function secondsSinceHeartbeat(message: string): number | null {
  const [, hours = 0, minutes = 0, seconds] = /^No heartbeat for (?:(\d+)h)?(?:(\d+)m)?([\d.]+)s/.exec(message) ?? [];
  return seconds === undefined ? null : Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds);
}

/**
 * The database without the votes that do not count.
 * @param serves whether the product's API responds on some node. Without a majority it would not, so a majority of the votes is kept, including
 * the leader's.
 */
export function withImpairments(
  database: DatabaseView,
  impairments: ReadonlyMap<string, Impairment>,
  serves: boolean,
): DatabaseView {
  const { answering, needed, voting, leader, state } = quorumOf(database);
  const voters = voting.filter((node) => impairments.has(node));
  const leaderLast = [...voters.filter((node) => node !== leader), ...voters.filter((node) => node === leader)];
  const kept = new Set(serves && state === 'quorum' ? leaderLast.slice(answering - needed) : []);
  const replicas = database.replicas.map((replica) => {
    const impaired = impairments.get(replica.node);
    return impaired === undefined || kept.has(replica.node) ? replica : { ...replica, impaired };
  });
  return { ...database, replicas };
}
