import { LabError } from '../errors.ts';
import { hasElections } from '../model/replication.ts';
import { isCutFrom, type Replica } from '../model/replica.ts';
import type { DatabaseView } from '../model/database.ts';
import type { LogicalView } from '../model/logical-view.ts';
import type { NodeView } from '../model/node.ts';
import { parseRoleName, listRoleNames, qualifyRoleName, type DatabaseWithRoleNames } from '../model/role-words.ts';
import { formatList } from '../text/sentences.ts';
import { listFailoverReadyNodes, getReplicationStatus, listReplicatingStandbys } from './activity.ts';
import { getTally } from './quorum.ts';

/** The parts of a `LabView` that are needed to find nodes by their roles. */
export interface LabWithRoles {
  readonly name: string;
  readonly nodes: readonly (Pick<NodeView, 'name'> & Partial<Pick<NodeView, 'state' | 'cut'>>)[];
  readonly databases: readonly DatabaseView[];
  readonly logical?: Pick<LogicalView, 'gateways'>;
  readonly concealed?: true;
}

/** Options for resolving a role, such as `leader` or `follower`, to a node. */
export interface RoleContext {
  /** Id of the database that a role refers to unless it names another, e.g. the one that a drill writes to. */
  readonly database?: string | undefined;
  /** Nodes that other arguments already refer to, so that `follower` resolves to a different node. */
  readonly exceptNodes?: readonly string[];
  /**
   * The sides of a partition: groups of nodes that reach each other. `follower` resolves to a node of the first side
   * that has a follower, even if the leader is on another side.
   */
  readonly sides?: readonly (readonly string[])[];
  /** The node that `leader` resolves to during a split brain, provided that it is one of the leaders. */
  readonly preferredSplitLeader?: string | null;
  /** The input field that errors name. Default: `node`. */
  readonly errorField?: string;
}

/** The node that an argument resolves to. */
export interface ResolvedNode {
  readonly node: string;
  /**
   * Tells the user which node a role resolved to, e.g. `"leader" is node-1.` Null if the argument was a node's name.
   */
  readonly explanation: string | null;
}

/**
 * Resolves a command's argument, which is a node's name or a role, to a node. A node's name wins over a role.
 * `model/role-words.ts` defines the roles.
 * - The leader is the one node that accepts writes. In a *leaderless* database every member does, so it is the first
 *   usable voter that is not in `exceptNodes`. A node is *usable* if it is running and not cut.
 * - A follower is a usable node that replicates from the leader. If there is none, e.g. because the leader is down, it
 *   is a *fallback follower*: a usable node whose replica responds and does not lead.
 * - The gateway is a node that has claimed one of OVN's gateway ports.
 * @throws LabError 'input/unknown' for any other argument; 'input/invalid' if no node has the role, several lead, or a
 *   challenge hides the roles
 */
export function resolveNode(lab: LabWithRoles, nodeOrRole: string, context: RoleContext = {}): ResolvedNode {
  if (lab.nodes.some(({ name }) => name === nodeOrRole)) return { node: nodeOrRole, explanation: null };
  if (lab.concealed === true)
    throw new LabError('input/invalid', `A challenge hides the roles in ${lab.name}.`, {
      field: context.errorField ?? 'node',
      fix: `Name a node: ${formatList(
        lab.nodes.map(({ name }) => name),
        'or',
      )}.`,
    });
  const parsedRole = parseRoleName(nodeOrRole, lab.databases);
  if (parsedRole === undefined) throw createUnknownNodeError(lab, nodeOrRole, context.errorField);
  const query = {
    ...context,
    lab,
    roleName: nodeOrRole,
    databases: listDatabasesForRole(lab, nodeOrRole, context.database),
  };
  const findNodeWithRole = { leader: findLeader, follower: findFollower, gateway: findGateway }[parsedRole.role];
  const { node, remark = '' } = findNodeWithRole(query);
  const shouldNameDatabases = lab.databases.length > 1 && parsedRole.role !== 'gateway';
  const databaseNames = shouldNameDatabases ? query.databases.map(({ short }) => short) : [];
  return {
    node,
    explanation: `"${nodeOrRole}" is ${node}${databaseNames.length === 0 ? '' : ` (${databaseNames.join(', ')})`}${remark}.`,
  };
}

/**
 * Resolves all node arguments of one command, and returns them in their order. Followers are resolved last, so that
 * each is a node that no other argument refers to.
 */
export function resolveNodes(
  lab: LabWithRoles,
  nodesOrRoles: readonly string[],
  context: RoleContext = {},
): readonly ResolvedNode[] {
  // Node names first, then other roles, then followers.
  const getResolutionOrder = (nodeOrRole: string) => {
    if (lab.nodes.some(({ name }) => name === nodeOrRole)) return 0;
    return parseRoleName(nodeOrRole, lab.databases)?.role === 'follower' ? 2 : 1;
  };
  const resolved: ResolvedNode[] = [];
  const takenNodes = [...(context.exceptNodes ?? [])];
  const entriesInResolutionOrder = [...nodesOrRoles.entries()].toSorted(
    ([, a], [, b]) => getResolutionOrder(a) - getResolutionOrder(b),
  );
  for (const [index, nodeOrRole] of entriesInResolutionOrder) {
    const resolvedNode = resolveNode(lab, nodeOrRole, { ...context, exceptNodes: takenNodes });
    resolved[index] = resolvedNode;
    takenNodes.push(resolvedNode.node);
  }
  return resolved;
}

/** Creates the error for an argument that is neither a node nor a role. */
export function createUnknownNodeError(
  lab: Pick<LabWithRoles, 'name' | 'nodes'> & { readonly databases: readonly DatabaseWithRoleNames[] },
  nodeOrRole: string,
  field = 'node',
): LabError {
  const nodeList = lab.nodes.map(({ name }) => name).join(', ') || 'no nodes';
  const rolesSentence = lab.databases.length === 0 ? '' : ` Its roles are ${listRoleNames(lab.databases).join(', ')}.`;
  return new LabError('input/unknown', `${lab.name} has no node "${nodeOrRole}".`, {
    field,
    fix: `It has ${nodeList}.${rolesSentence}`,
  });
}

/**
 * Returns the databases that a role refers to. The candidates are the databases that the role names, as `leader-nb`
 * does, or all if it names none. The result is the candidate with `preferredId`; failing that, the candidates that hold
 * the user's data; failing that, all candidates.
 */
export function listDatabasesForRole(
  { databases }: Pick<LabWithRoles, 'databases'>,
  nodeOrRole: string,
  preferredId?: string,
): readonly DatabaseView[] {
  const namedDatabases = parseRoleName(nodeOrRole, databases)?.databases ?? [];
  const candidates = namedDatabases.length > 0 ? namedDatabases : databases;
  const mainDatabases = listMainDatabases(databases);
  const choicesByPreference = [
    candidates.filter(({ id }) => id === preferredId),
    candidates.filter((one) => mainDatabases.includes(one)),
  ];
  return choicesByPreference.find(({ length }) => length > 0) ?? candidates;
}

/** Returns the id of the database that serves its clients on a port, if one does. */
export const findDatabaseIdByPort = (
  { databases }: Pick<LabWithRoles, 'databases'>,
  port: number,
): string | undefined => databases.find(({ ports }) => ports?.clients === port)?.id;

/**
 * Lists the databases that hold the user's data, or all databases if none does. The others are coordinators such as
 * Corosync, which only serve a failover manager.
 */
export function listMainDatabases(databases: readonly DatabaseView[]): readonly DatabaseView[] {
  const isCoordinator = ({ id, traits }: DatabaseView) => {
    // E.g. Corosync, which is the membership of Pacemaker.
    const isMembershipOfManager = traits.manager !== undefined;
    // E.g. etcd, without which Patroni cannot promote.
    const isNeededForPromotions = databases.some((other) => other.id !== id && other.promotionNeeds?.includes(id));
    return isMembershipOfManager || isNeededForPromotions;
  };
  const mainDatabases = databases.filter((one) => !isCoordinator(one));
  return mainDatabases.length > 0 ? mainDatabases : databases;
}

/**
 * Lists the usable nodes that replicate from the leader of a database. Nodes that can take over come first. Ties go to
 * the node that replicates in more of the lab's databases. Lag is ignored, so that the order stays the same from one
 * command to the next.
 */
export function listRankedFollowers(lab: LabWithRoles, database: DatabaseView): readonly string[] {
  const takeoverCandidates = hasElections(database) ? getTally(database).voting : listFailoverReadyNodes(database);
  const replicatingByDatabase = lab.databases.map(listReplicatingNodes);
  // Being able to take over outweighs any number of databases.
  const takeoverBonus = replicatingByDatabase.length + 1;
  const getScore = (node: string) =>
    replicatingByDatabase.filter((nodes) => nodes.includes(node)).length +
    (takeoverCandidates.includes(node) ? takeoverBonus : 0);
  const replicatingNodes = listReplicatingNodes(database);
  return listUsableNodes(lab)
    .filter((node) => replicatingNodes.includes(node))
    .toSorted((a, b) => getScore(b) - getScore(a));
}

/**
 * Returns the one running node that accepts a database's writes. Null during an election, without a quorum, and in a
 * split brain.
 */
export function findWritingNode(lab: Pick<LabWithRoles, 'nodes'>, database: DatabaseView): string | null {
  const [node, secondLeader] = listLeaders(lab, database, []);
  const isRunning = lab.nodes.some(({ name, state = 'running' }) => name === node && state === 'running');
  return getTally(database).state === 'quorum' && isRunning && secondLeader === undefined ? (node ?? null) : null;
}

/** A role to resolve, with the databases that it refers to. */
type RoleQuery = RoleContext & {
  readonly lab: LabWithRoles;
  readonly roleName: string;
  readonly databases: readonly DatabaseView[];
};

interface RoleMatch {
  readonly node: string;
  /** Something that the user may not expect, as the end of a sentence. */
  readonly remark?: string;
}

const listUsableNodes = ({ nodes }: Pick<LabWithRoles, 'nodes'>): readonly string[] =>
  nodes.filter(({ state = 'running', cut }) => state === 'running' && cut !== true).map(({ name }) => name);

/**
 * Lists the leaders of a database; more than one only in a split brain. In a leaderless database all members are alike,
 * so the first stands for them.
 */
function listLeaders(
  lab: Pick<LabWithRoles, 'nodes'>,
  database: DatabaseView,
  exceptNodes: readonly string[],
): readonly string[] {
  const { leaders, voting } = getTally(database);
  if (database.traits.leaderless !== true) return leaders;
  return listUsableNodes(lab)
    .filter((node) => voting.includes(node) && !exceptNodes.includes(node))
    .slice(0, 1);
}

/** Finds the node that leads all databases of the query. Throws if there is none, or if the leader is ambiguous. */
function findLeader(query: RoleQuery): RoleMatch {
  const { lab, databases, preferredSplitLeader = null, exceptNodes = [] } = query;
  const leaderByDatabase = databases.map((database) => {
    const leaders = listLeaders(lab, database, exceptNodes);
    if (leaders.length < 2) return leaders[0];
    if (preferredSplitLeader !== null && leaders.includes(preferredSplitLeader)) return preferredSplitLeader;
    const splitMessage = `${database.title} is split: ${formatList(leaders)} each accept writes.`;
    throw createRoleError(query, splitMessage, `Name one of them in place of "${query.roleName}".`);
  });
  const [node] = leaderByDatabase;
  if (leaderByDatabase.every((one) => one === undefined)) throw createNoSuchRoleError(query, 'leader');
  if (node === undefined || leaderByDatabase.some((one) => one !== node)) {
    const leaderList = databases.map(({ short }, index) => `${leaderByDatabase[index] ?? 'none'} for ${short}`);
    throw createAmbiguousRoleError(
      query,
      `The databases of ${lab.name} have different leaders: ${leaderList.join(', ')}.`,
    );
  }
  const isLeaderless = databases.every(({ traits }) => traits.leaderless === true);
  return isLeaderless ? { node, remark: ', since every member accepts writes' } : { node };
}

/** Finds the best node that is a follower in all databases of the query. Throws if there is no such node. */
function findFollower(query: RoleQuery): RoleMatch {
  const { lab, databases, exceptNodes = [] } = query;
  const followersByDatabase = databases.map((database) => listFollowersByPreference(query, database));
  const node = followersByDatabase[0]?.find((one) => followersByDatabase.every((nodes) => nodes.includes(one)));
  if (node !== undefined) {
    const replicates = databases.every((database) => listReplicatingNodes(database).includes(node));
    return replicates ? { node } : { node, remark: ', which is not known to replicate now' };
  }
  if (followersByDatabase.some(({ length }) => length > 0))
    throw createAmbiguousRoleError(query, `No node of ${lab.name} is a follower in all of its databases.`);
  const hasExcludedFollower = databases.some((database) =>
    listReplicatingNodes(database).some((one) => exceptNodes.includes(one)),
  );
  throw createNoSuchRoleError(query, hasExcludedFollower ? 'other follower' : 'follower');
}

/**
 * Lists the nodes that `follower` can resolve to in one database. Earlier sides of a partition come first. Within a
 * side, nodes that replicate come before fallback followers.
 */
function listFollowersByPreference(
  { lab, sides, exceptNodes = [] }: RoleQuery,
  database: DatabaseView,
): readonly string[] {
  const listFollowers = (side?: readonly string[]) =>
    [...listRankedFollowers(lab, database), ...listFallbackFollowers(lab, database, side)].filter(
      (node) => !exceptNodes.includes(node),
    );
  if (sides === undefined) return listFollowers();
  return sides.flatMap((side) => listFollowers(side).filter((node) => side.includes(node)));
}

/**
 * Lists the nodes that replicate from the leader. In a database without elections, these are the standbys. In one with
 * elections, they are the other voters and the learners, but only while it has a quorum. A learner is a replica without
 * a vote, and has the kind `standby`.
 */
function listReplicatingNodes(database: DatabaseView): readonly string[] {
  if (!hasElections(database)) return listReplicatingStandbys(database).map(({ node }) => node);
  const { state, leader, voting } = getTally(database);
  const isLearner = ({ kind }: Replica) => kind === 'standby';
  const healthyLearners = database.replicas.filter(
    (one) => isLearner(one) && one.answers && one.cut !== true && one.connected !== false && one.impaired === undefined,
  );
  const linkedLearners = healthyLearners
    .filter((one) => leader !== null && !isCutFrom(one, leader))
    .map(({ node }) => node);
  return state === 'quorum' ? [...voting.filter((node) => node !== leader), ...linkedLearners] : [];
}

/**
 * Lists the fallback followers, which let `promote standby` find a node after `kill primary`. They are the responding
 * replicas on usable nodes that do not lead, and are not known to replicate: there is no leader to follow, there is no
 * quorum, or their replication state is unknown. Replicas with fewer cut links come first.
 * @param side one side of a partition. If it is given, a leader on another side counts as missing
 */
function listFallbackFollowers(
  lab: LabWithRoles,
  database: DatabaseView,
  side: readonly string[] | undefined,
): readonly string[] {
  const { leaders, state } = getTally(database);
  const nonLeadingReplicas = database.replicas.filter(
    ({ node, kind, answers, leads }) =>
      ['voter', 'standby', 'candidate'].includes(kind) &&
      answers &&
      leads !== true &&
      listUsableNodes(lab).includes(node),
  );
  const isFollowable = (leader: string) =>
    (side ?? listUsableNodes(lab)).includes(leader) && nonLeadingReplicas.some((one) => !isCutFrom(one, leader));
  // In a leaderless database, the quorum takes the place of the leader.
  const hasLeaderToFollow = database.traits.leaderless === true ? state === 'quorum' : leaders.some(isFollowable);
  const isNotKnownToReplicate = (one: Replica) => {
    if (!hasLeaderToFollow) return true;
    if (hasElections(database)) return state !== 'quorum';
    return getReplicationStatus(one, database)?.state === 'unknown';
  };
  return nonLeadingReplicas
    .filter(isNotKnownToReplicate)
    .toSorted((a, b) => (a.cutFrom?.length ?? 0) - (b.cutFrom?.length ?? 0))
    .map(({ node }) => node);
}

/** Finds a node that has claimed one of OVN's gateway ports. Throws if there is none. */
function findGateway(query: RoleQuery): RoleMatch {
  const activeGateways = query.lab.logical?.gateways?.filter(({ node }) => node !== null) ?? [];
  // Prefer a gateway that has a standby, and so can fail over.
  const { node = null, port } = activeGateways.find(({ standby }) => standby.length > 0) ?? activeGateways[0] ?? {};
  if (node === null) throw createRoleError(query, `${query.lab.name} has no active gateway.`, 'Name a node instead.');
  return activeGateways.length > 1 ? { node, remark: `, which has ${port}` } : { node };
}

const createRoleError = ({ errorField = 'node' }: RoleQuery, message: string, fix: string) =>
  new LabError('input/invalid', message, { field: errorField, fix });

/** Creates the error that no node has a role now. Its advice lists the nodes that are down. */
function createNoSuchRoleError(query: RoleQuery, role: string): LabError {
  const { lab, databases } = query;
  const [firstDatabase] = databases;
  const downNodeTexts = lab.nodes.flatMap(({ name, state = 'running', cut }) => {
    if (state !== 'running') return `${name} is ${state}`;
    return cut === true ? `${name} is disconnected` : [];
  });
  return createRoleError(
    query,
    `${firstDatabase !== undefined && databases.length === 1 ? firstDatabase.title : lab.name} has no ${role} at the moment.`,
    `Name a node instead${downNodeTexts.length === 0 ? '' : `: ${formatList(downNodeTexts)}`}.`,
  );
}

function createAmbiguousRoleError(query: RoleQuery, message: string): LabError {
  const qualifiedRoleNames = query.databases.map((one) => `\`${qualifyRoleName(one, query.roleName)}\``);
  return createRoleError(
    query,
    message,
    `Choose the database with ${qualifiedRoleNames.join(' or ')}, or name a node.`,
  );
}
