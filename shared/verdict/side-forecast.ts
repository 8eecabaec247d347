import { listWriteRequirements } from './can-write.ts';
import { getRolePhrases } from './role-phrases.ts';
import { KnownLinks } from './known-links.ts';
import { describeClientReach } from './link-requirements.ts';
import { hasElections } from '../model/replication.ts';
import type { DatabaseView } from '../model/database.ts';
import type { LabView } from '../model/lab.ts';
import { listObstacles } from './write-requirements.ts';
import { getTally } from './quorum.ts';
import { listMainDatabases } from './roles.ts';
import { formatNodeList } from '../text/link-summary.ts';
import { plural } from '../text/sentences.ts';

/** Whether a client can read, or write. Both texts are without a full stop, and `reason` can be empty. */
export interface ClientAbility {
  readonly mark: 'ok' | 'warn' | 'danger' | 'todo';
  readonly text: string;
  readonly reason: string;
  /** Set if it only works after something that has not happened yet, e.g. an election. */
  readonly isDelayed?: true;
}

/** What a client on one side of a partition can expect of one database. */
export interface SideForecast {
  /** E.g. `has the primary`, `has no quorum of OVN NB`. Empty while that is not known. */
  readonly roleSummary: string;
  readonly writes: ClientAbility;
  readonly reads: ClientAbility;
}

/**
 * Returns the database that a forecast is about.
 * @param preferredId the id of the one that the test client writes to
 */
export const findForecastDatabase = ({ databases }: LabView, preferredId?: string): DatabaseView | undefined =>
  databases.find(({ id }) => id === preferredId) ?? listMainDatabases(databases)[0];

const cannotWrite = (reason: string): ClientAbility => ({ mark: 'danger', text: 'Cannot write', reason });
const unknownWrites = (reason: string): ClientAbility => ({ mark: 'todo', text: 'Writes: not known', reason });
const cannotRead = (reason: string): ClientAbility => ({ mark: 'danger', text: 'Cannot read', reason });
const canRead: ClientAbility = { mark: 'ok', text: 'Can read', reason: '' };

/**
 * Predicts whether a client on one side of a partition can read and write, from the present roles and links.
 * Nothing is predicted while the state of the database is unknown. A side that reaches no server can do nothing.
 * Otherwise writes depend on the quorum or, in a database without votes, on reaching a primary. Reads are only certain
 * if writes work or a primary is reachable.
 * @param side the nodes of that side
 */
export function forecastPartitionSide(view: LabView, database: DatabaseView, side: readonly string[]): SideForecast {
  const { state, asking, leaders } = getTally(database);
  if (state === 'unknown' || asking) {
    return {
      roleSummary: '',
      writes: unknownWrites(`The state of ${database.short} is not known`),
      reads: { mark: 'todo', text: 'Reads: not known', reason: '' },
    };
  }
  const roleText = `${describeSideRole(database, side)}${view.databases.length > 1 ? ` of ${database.short}` : ''}`;
  const isReachable = createReachPredicate(view, side);
  const reachableServers = database.replicas.filter(
    ({ node, kind, answers }) => answers && kind !== 'none' && isReachable(node),
  );
  if (reachableServers.length === 0)
    return {
      roleSummary: roleText,
      writes: cannotWrite(`It reaches no server of ${database.short}`),
      reads: cannotRead(''),
    };
  const writes = hasElections(database)
    ? forecastQuorumWrites(view, database, isReachable)
    : forecastPrimaryWrites(view, database, isReachable);
  const reachesPrimary = !hasElections(database) && leaders.some(isReachable);
  if (writes.mark === 'ok' || reachesPrimary) return { roleSummary: roleText, writes, reads: canRead };
  const reason = `Its servers ${hasElections(database) ? 'can refuse reads, or return' : 'may only have'} old data`;
  return { roleSummary: roleText, writes, reads: { mark: 'todo', text: 'Reads: not known', reason } };
}

/**
 * Returns a predicate for the nodes that clients on a side reach. If the lab has an entry node (load balancer), they
 * must go through it.
 */
function createReachPredicate(view: LabView, side: readonly string[]): (node: string) => boolean {
  const links = new KnownLinks(view);
  const entryNode = view.nodes.find((node) => node.entry === true)?.name;
  const isDirectlyReachable = (node: string) => side.some((clientNode) => !links.isCut(clientNode, node));
  return entryNode === undefined
    ? isDirectlyReachable
    : (node) => isDirectlyReachable(entryNode) && !links.isCut(entryNode, node);
}

/** Says whether a side has the primary or the quorum. */
function describeSideRole(database: DatabaseView, side: readonly string[]): string {
  const { state, leaders, voting, needed } = getTally(database);
  const hasLeader = leaders.some((node) => side.includes(node));
  if (!hasElections(database)) {
    const { thePrimary, activeNoun } = getRolePhrases(database);
    return hasLeader ? `has ${state === 'split' ? `its own ${activeNoun}` : thePrimary}` : `has no ${activeNoun}`;
  }
  const votesOnSide = voting.filter((node) => side.includes(node)).length;
  if (state === 'lost' || votesOnSide === 0) return 'has no quorum';
  if (votesOnSide >= needed) return 'has the quorum';
  return hasLeader ? `has the ${database.traits.words.leader}` : 'is part of the quorum';
}

/** Predicts the writes to a database with votes. They need a quorum, and a route to the leader if there is one. */
function forecastQuorumWrites(
  view: LabView,
  database: DatabaseView,
  isReachable: (node: string) => boolean,
): ClientAbility {
  const { state, leader, voting, needed, voters } = getTally(database);
  const { short, traits } = database;
  if (state === 'lost' || !voting.some(isReachable)) return cannotWrite(`${short} needs ${needed} of ${voters} votes`);
  if (state === 'no-leader') return { mark: 'warn', text: 'Can write after an election', reason: '', isDelayed: true };
  const mustReachLeader = traits.forwardsWrites !== true && traits.leaderless !== true;
  if (leader !== null && !isReachable(leader) && mustReachLeader)
    return cannotWrite(`It does not reach the ${traits.words.leader}, ${leader}`);
  return forecastSharedObstacle(view, database) ?? { mark: 'ok', text: 'Can write', reason: '' };
}

/**
 * Predicts the writes to a database without votes. They need a reachable primary, and are at risk if another primary
 * exists or could be promoted.
 */
function forecastPrimaryWrites(
  view: LabView,
  database: DatabaseView,
  isReachable: (node: string) => boolean,
): ClientAbility {
  const { state, leaders } = getTally(database);
  const phrases = getRolePhrases(database);
  const primary = database.replicas.find(({ node }) => leaders.includes(node) && isReachable(node));
  if (primary === undefined) return cannotWrite(`It reaches no ${phrases.activeNoun}`);
  if (primary.commitsWait === true) return cannotWrite(`Commits wait for a ${phrases.backupNoun}`);
  // A split brain is an obstacle for the lab as a whole, but each side can still write to its own primary.
  const obstructedWrites = state === 'split' ? null : forecastSharedObstacle(view, database);
  if (obstructedWrites !== null) return obstructedWrites;
  const cutOffNodes = primary.cutFrom ?? [];
  const reason =
    cutOffNodes.length === 0
      ? ''
      : `${formatNodeList(cutOffNodes)} ${plural(cutOffNodes.length, 'does', 'do')} not get them`;
  const isAtRisk = state === 'split' || (cutOffNodes.length > 0 && !isInManagerQuorum(view, database, primary.node));
  return isAtRisk
    ? { mark: 'warn', text: 'Can write, but the writes are at risk', reason }
    : { mark: 'ok', text: 'Can write', reason: '' };
}

/**
 * Whether a node is within the quorum of the failover manager (such as Patroni), which then promotes no replica on the
 * other side of the cut. A quorum gives no such protection if the manager also promotes without one.
 */
function isInManagerQuorum(
  { databases }: LabView,
  { promotedBy: failoverManager, promotionNeeds: neededDatabaseIds, id }: DatabaseView,
  node: string,
): boolean {
  const isNeededByManager = (other: DatabaseView) =>
    neededDatabaseIds === undefined || neededDatabaseIds.includes(other.id);
  const managerDatabases = databases.filter(
    (other) => other.id !== id && hasElections(other) && isNeededByManager(other),
  );
  const isInQuorum = (managerDatabase: DatabaseView) => {
    const { state, voting } = getTally(managerDatabase);
    const promotesWithoutQuorum = managerDatabase.withoutQuorum === 'continues';
    return !promotesWithoutQuorum && state !== 'lost' && voting.includes(node);
  };
  return failoverManager !== undefined && managerDatabases.length > 0 && managerDatabases.every(isInQuorum);
}

/**
 * Predicts the writes from the obstacles that apply to all sides, or returns null if there are none. Obstacles about
 * which clients reach a server are ignored, because they differ from side to side.
 */
function forecastSharedObstacle(view: LabView, database: DatabaseView): ClientAbility | null {
  const reachMessages = database.replicas.map((replica) => describeClientReach(database, replica));
  const currentObstacles = listObstacles(listWriteRequirements(view), /* lostNodes */ []);
  const sharedObstacles = currentObstacles.filter((obstacle) => {
    const concernsDatabase = obstacle.database === undefined || obstacle.database === database.id;
    const isCertain = obstacle.isUncertain !== true;
    return concernsDatabase && isCertain && !reachMessages.includes(obstacle.why);
  });
  const knownObstacle = sharedObstacles.find(({ cause }) => cause !== 'unknown');
  if (knownObstacle !== undefined) return cannotWrite(knownObstacle.why);
  const [unknownState] = sharedObstacles;
  return unknownState === undefined ? null : unknownWrites(unknownState.why);
}
