import type { DatabaseView } from '../model/database.ts';
import type { ActionInfo } from '../model/recipe.ts';
import type { KnownServer, Replica, StoredMembership } from '../model/replica.ts';
import { hasElections } from '../model/replication.ts';
import { formatList, plural } from '../text/sentences.ts';
import { findMonitorGroup } from './monitored-primary.ts';
import { getTally } from './quorum.ts';
import type { Remedy } from './remedy.ts';

// The single place that decides whether a server that is down still belongs to the cluster that the lab runs. The
// guard, the repairs and the warnings all use it. For the return of an old primary, see second-primary.ts.
// A regular change of members keeps the majorities of the old and the new member list overlapping. A forced recovery
// does not, so the servers that it has left behind can elect a leader of their own.

/** A server that is down or cut off, and whose files name another cluster, or other members, than another server's. */
export interface StaleServer {
  readonly database: DatabaseView;
  readonly node: string;
  /** The nodes whose servers make a quorum with this one, itself included. Empty if they are too few. */
  readonly ownQuorum: readonly string[];
  /** The nodes whose servers make the quorum of the other cluster. */
  readonly otherQuorum: readonly string[];
  /** Whether the other cluster has a leader now. */
  readonly isOtherRunning: boolean;
  /** Whether this server still counts on the votes of the other cluster, in which it has no vote. */
  readonly isLeftBehind: boolean;
  /** Set if its files cannot be read, so that it is only known that the running cluster does not list it. */
  readonly isAssumed: boolean;
  /** Set if the server is a monitor: the node that it takes for the primary, unlike the other cluster. */
  readonly formerPrimary?: string;
}

interface Member extends StoredMembership {
  readonly replica: Replica;
  readonly isAssumed?: true;
}

/** Whether a database's servers store a member list, and need a majority of it. */
export const storesMembership = (database: Pick<DatabaseView, 'traits'>): boolean =>
  hasElections(database) && database.traits.leaderless !== true;

/** Whether a replica's server is down or cut off, so that bringing it back changes who can reach whom. */
export const isAway = ({ kind, answers, asking, cut, cutFrom }: Replica): boolean =>
  answers ? cut === true || cutFrom !== undefined : asking !== true && kind !== 'none';

/** Whether a server leads the lab's cluster or, as a foreign replica, may lead another. */
export const mayLead = ({ answers, leads, foreign, connected }: Replica): boolean =>
  answers && (leads === true || (foreign === true && connected !== false));

/** Finds the responding leader that a responding server follows. */
export const findFollowedLeader = (
  { replicas }: DatabaseView,
  { answers, node, leader }: Replica,
): Replica | undefined =>
  answers && leader !== node ? replicas.find((one) => one.node === leader && mayLead(one)) : undefined;

/** Lists the servers of a lab that must not simply be brought back. */
export const listStaleServers = ({
  databases,
}: {
  readonly databases: readonly DatabaseView[];
}): readonly StaleServer[] =>
  databases.flatMap((database) =>
    storesMembership(database) ? listStaleVoters(database) : listStaleMonitors(database, databases),
  );

/** Whether a database is a group of monitors of which too few respond to have promoted a replica. */
export const isMonitorMinority = ({ traits, replicas }: DatabaseView): boolean =>
  traits.leaderless === true && 2 * replicas.filter(({ answers }) => answers).length <= replicas.length;

/** Whether bringing a stale server back can create a second cluster, which accepts writes that the other never sees. */
export const canFormSecondCluster = ({ ownQuorum }: StaleServer): boolean => ownQuorum.length > 0;

/**
 * Lists the stale servers that a remedy would bring back. A command that is typed on a server's node may start it, so
 * that counts too if the server can form a second cluster.
 */
export function listStaleServersStartedBy(
  staleServers: readonly StaleServer[],
  remedy: Remedy,
  actions: readonly Pick<ActionInfo, 'id' | 'repairs'>[],
): readonly StaleServer[] {
  return staleServers.filter((server) => {
    if ('nodes' in remedy) return remedy.do !== 'kill' && remedy.nodes.includes(server.node);
    if (remedy.do === 'heal') return remedy.of !== 'disks' && isBehindCutLink(server) && canFormSecondCluster(server);
    if (remedy.do === 'type') return remedy.node === server.node && canFormSecondCluster(server);
    const startsServer =
      remedy.do === 'action' && actions.some(({ id, repairs }) => id === remedy.action && repairs === 'server');
    return startsServer && remedy.node === server.node;
  });
}

const isBehindCutLink = ({ database, node }: StaleServer): boolean =>
  database.replicas.some((one) => one.node === node && one.answers && one.cutFrom !== undefined);

/**
 * Says what is wrong with the stale servers of one node, in sentences without the last full stop.
 * @param servers at least one
 */
export function describeStaleServers(servers: readonly [StaleServer, ...StaleServer[]]): string {
  const [{ node, ownQuorum, otherQuorum, isOtherRunning, isAssumed, formerPrimary, database }] = servers;
  const names = formatList(servers.map((server) => server.database.short));
  const others = formatList(otherQuorum);
  if (formerPrimary !== undefined && !isOtherRunning)
    return `${node} would start with ${formerPrimary} as the primary of ${names}, unlike ${others}. ${database.promotedBy} would discard the writes of one primary`;
  if (formerPrimary !== undefined)
    return `${database.promotedBy} on ${node} still takes ${formerPrimary} for the primary of ${names}, since it has not promoted ${others}. Once it is back, it can discard the writes of ${others}`;
  const otherCluster = isOtherRunning ? `the cluster that runs on ${others}` : `the cluster of ${others}`;
  const finding = `${node} does not belong to ${otherCluster}`;
  if (ownQuorum.length === 0) return `${finding}, but still has its old files of ${names}`;
  const peers = ownQuorum.filter((one) => one !== node);
  const company = peers.length === 0 ? 'On its own' : `With ${formatList(peers)}`;
  const consequence = `a second cluster of ${names}, whose writes ${others} ${plural(otherQuorum.length, 'never sees', 'never see')}`;
  return isAssumed
    ? `${finding}, and its files cannot be read. ${company}, it may form ${consequence}`
    : `${finding}. ${company}, it would form ${consequence}`;
}

function listStaleVoters(database: DatabaseView): readonly StaleServer[] {
  if (database.replicas.every(({ stored }) => stored === undefined)) return [];
  const members = listMembers(database);
  return members
    .filter(({ replica }) => isAway(replica) && !mayLead(replica) && !findFollowedLeader(database, replica))
    .flatMap((member) => compareWithOthers(database, member, members) ?? []);
}

/**
 * Lists the monitors that would undo a promotion by hand. A monitor only accepts a new primary from one with a later
 * term, and a promotion by hand raises no term. While no primary runs, only their disagreement shows such a promotion.
 */
function listStaleMonitors(database: DatabaseView, databases: readonly DatabaseView[]): readonly StaleServer[] {
  const monitors = findMonitorGroup(database, databases);
  if (monitors === undefined || !isMonitorMinority(monitors)) return [];
  const { leaders } = getTally(database);
  const choices = monitors.replicas.flatMap(({ node, answers, stored }) =>
    !answers && typeof stored === 'object' && stored.primary !== undefined
      ? [{ monitor: node, ...stored.primary }]
      : [],
  );
  const terms = [...choices, ...monitors.replicas.filter(({ answers }) => answers)].map(({ term }) => term ?? 0);
  const latest = choices.filter(({ term }) => term === Math.max(...terms));
  const isOtherRunning = leaders.length > 0;
  return latest.flatMap(({ monitor, node }) => {
    const listMonitors = (agrees: boolean) =>
      latest.filter((one) => (one.node === node) === agrees).map((one) => one.monitor);
    const otherQuorum = isOtherRunning ? leaders : listMonitors(false);
    if (otherQuorum.length === 0 || leaders.includes(node ?? '')) return [];
    const finding = { database, node: monitor, ownQuorum: listMonitors(true), otherQuorum, isOtherRunning };
    return [{ ...finding, isLeftBehind: isOtherRunning, isAssumed: false, formerPrimary: node ?? 'another server' }];
  });
}

/** Lists the replicas whose member list is known, or has to be assumed. */
function listMembers(database: DatabaseView): readonly Member[] {
  const known = database.replicas.flatMap((replica): readonly Member[] => {
    const { stored, answers, clusterId, servers } = findFollowedLeader(database, replica) ?? replica;
    if (typeof stored === 'object') return [{ replica, ...stored }];
    return answers && servers.length > 0 ? [{ replica, clusterId, servers }] : [];
  });
  const leader = known.find(({ replica }) => mayLead(replica));
  // A member without a node could be any of the unlisted ones.
  if (leader === undefined || leader.servers.some(({ node }) => node === null)) return known;
  const unlisted = database.replicas.filter(
    ({ node, answers, stored }) => !answers && stored === 'unreadable' && findServer(leader, node) === undefined,
  );
  // The worst case is that they remember the time when they were voters beside those of today.
  const servers = [...leader.servers, ...unlisted.map(({ node }) => ({ id: node, address: node, node }))];
  return [...known, ...unlisted.map((replica): Member => ({ replica, clusterId: null, servers, isAssumed: true }))];
}

function compareWithOthers(database: DatabaseView, member: Member, members: readonly Member[]): StaleServer | null {
  const leaders = members.filter(({ replica }) => mayLead(replica));
  const hasRunningCluster = leaders.some((leader) => belongsTo(member, leader) && haveSameVoters(member, leader));
  if (hasRunningCluster) return null;
  const findings = [...leaders, ...members].flatMap((other): readonly StaleServer[] => {
    const [ownQuorum, otherQuorum] = [findQuorum(member, other, members), findQuorum(other, member, members)];
    if (otherQuorum.length === 0 || ownQuorum.some((node) => otherQuorum.includes(node))) return [];
    const isOtherRunning = mayLead(other.replica);
    const isListed = belongsTo(member, other);
    if (ownQuorum.length === 0 && (isListed || !isOtherRunning)) return [];
    const hasVoteThere = isListed && listVoters(other).includes(member.replica.node);
    const isLeftBehind = !hasVoteThere && listVoters(member).includes(other.replica.node);
    const isAssumed = member.isAssumed === true;
    return [{ database, node: member.replica.node, ownQuorum, otherQuorum, isOtherRunning, isLeftBehind, isAssumed }];
  });
  return findings.find(canFormSecondCluster) ?? findings[0] ?? null;
}

/**
 * Lists the nodes that would elect a leader by a server's member list, whatever the rival's cluster does. Empty if they
 * are no majority. A voter with a different list has moved on, and refuses its vote, unless the rival's cluster has
 * dropped both of them.
 */
function findQuorum(member: Member, rival: Member, members: readonly Member[]): readonly string[] {
  const voters = listVoters(member);
  const isDropped = (one: Member) => !belongsTo(one, rival);
  const supporters = members
    .filter((one) => voters.includes(one.replica.node) && belongsTo(member, one))
    .filter((one) => haveSameVoters(one, member) || (isDropped(member) && isDropped(one)))
    .map(({ replica }) => replica.node);
  return supporters.includes(member.replica.node) && 2 * supporters.length > voters.length ? supporters : [];
}

/** Whether the cluster of `other` lists this very server, and not merely another server on the same node. */
function belongsTo(member: Member, other: Member): boolean {
  if (member.clusterId !== null && other.clusterId !== null && member.clusterId !== other.clusterId) return false;
  const { node } = member.replica;
  const [ownEntry, listedEntry] = [findServer(member, node), findServer(other, node)];
  if (listedEntry === undefined) return false;
  return ownEntry === undefined || ownEntry.id === listedEntry.id;
}

const findServer = ({ servers }: StoredMembership, node: string): KnownServer | undefined =>
  servers.find((server) => server.node === node);

/** Lists the voters of a member list by their nodes, or by their addresses if they have none. */
const listVoters = ({ servers }: StoredMembership): readonly string[] =>
  servers
    .filter(({ role }) => role === undefined || role === 'voter')
    .map(({ node, address }) => node ?? address)
    .toSorted();

const haveSameVoters = (a: StoredMembership, b: StoredMembership): boolean =>
  listVoters(a).join() === listVoters(b).join();
