import { describeBlockedCommits } from './activity-text.ts';
import { listFailoverReadyNodes } from './activity.ts';
import { applyClientResult } from './client-result.ts';
import { explainServersDown } from './servers-down.ts';
import { getRolePhrases } from './role-phrases.ts';
import { listDatabaseRequirements, buildQuorumRequirement } from './database-requirements.ts';
import type { VerdictInput } from './verdict-types.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import { unsatisfiable, listObstacles, type WriteRequirement, type WriteObstacle } from './write-requirements.ts';
import { getTally } from './quorum.ts';
import { formatList, plural } from '../text/sentences.ts';

/** Whether clients can write, and the first reason if they cannot. */
export type Writability = { readonly canWrite: true } | ({ readonly canWrite: false } & WriteObstacle);

/**
 * Decides whether clients can write to every database if `lostNodes` fail at once, and no administrator intervenes. A
 * pause for an election or an automatic promotion does not count. The headline, the margins and all forecasts derive
 * from this (docs/contributing/diagnosis.md).
 */
export const canWrite = (lab: VerdictInput, lostNodes: readonly string[]): Writability =>
  evaluateRequirements(listWriteRequirements(lab), lostNodes);

/** {@link canWrite} for one database, whatever happens to the rest of its lab. */
export const canWriteTo = (database: DatabaseView, lostNodes: readonly string[]): Writability =>
  canWrite({ state: 'complete', nodes: [], databases: [database] }, lostNodes);

/**
 * {@link canWrite} with precomputed requirements, so that many sets of lost nodes can share one result of
 * {@link listWriteRequirements}.
 */
export function evaluateRequirements(
  requirements: readonly WriteRequirement[],
  lostNodes: readonly string[],
): Writability {
  const [first] = listObstacles(requirements, lostNodes);
  return first === undefined ? { canWrite: true } : { canWrite: false, ...first };
}

/** A database together with its tally: the count of its votes or active replicas, and the resulting state. */
interface TalliedDatabase {
  readonly database: DatabaseView;
  readonly tally: Tally;
}

/**
 * Lists all requirements that writes currently depend on: those on the entry nodes, and for each database those on its
 * replicas, its present state, its failover manager, its cut links and its other components.
 * A requirement says that `minSurvivors` of its `nodes` must survive. With `appliesOnlyIfLost`, it only counts once
 * those nodes are lost. Spreading `unsatisfiable` into it makes it always fail.
 * The membership of a failover manager also counts as a database. For example, a Pacemaker lab has a database whose
 * replicas are the members of Corosync. Its `withoutQuorum` says what the manager does when it has no quorum:
 * - missing: it stops the servers, so writes stop, as in any other database with a quorum;
 * - `freezes`: the servers keep running, but no standby is promoted;
 * - `continues`: everything goes on as before.
 */
export function listWriteRequirements(lab: VerdictInput): readonly WriteRequirement[] {
  const talliedDatabases = lab.databases.map((database) => ({ database, tally: getTally(database) }));
  return [
    ...listEntryRequirements(lab),
    ...talliedDatabases.flatMap((one) =>
      [
        ...applyClientResult([...listReplicaRequirements(one), ...listStateRequirements(one, lab)], one.database, lab),
        ...listManagerRequirements(one, talliedDatabases),
        ...listPartitionRequirements(one, talliedDatabases),
        ...listComponentRequirements(one),
      ].map((requirement) => ({
        ...requirement,
        database: one.database.id,
      })),
    ),
    ...(talliedDatabases.length === 0
      ? [{ cause: 'unknown', why: 'No database was observed yet', ...unsatisfiable } as const]
      : []),
  ];
}

/**
 * Returns a database's requirements on its own replicas. Their quorum is not required if the database does without it,
 * or if its state is unknown, which `listStateRequirements` reports instead.
 */
function listReplicaRequirements({ database, tally }: TalliedDatabase): readonly WriteRequirement[] {
  const requirements = listDatabaseRequirements(database, tally);
  const requirementsExceptQuorum = requirements.filter(({ cause }) => cause !== 'no-quorum');
  if (tally.state === 'unknown' || database.withoutQuorum === 'freezes') return requirementsExceptQuorum;
  if (database.withoutQuorum === undefined) return requirements;
  // With `continues`, one member takes the place of the quorum.
  return [
    { cause: 'no-quorum', why: `${database.short} needs one member`, nodes: tally.voting, minSurvivors: 1 },
    ...requirementsExceptQuorum,
  ];
}

/** Returns an unsatisfiable requirement if the database's present state already prevents writes, or is unknown. */
function listStateRequirements({ database, tally }: TalliedDatabase, lab: VerdictInput): readonly WriteRequirement[] {
  const { state, votes: holdsElections, leaders, asking } = tally;
  const { short: databaseName } = database;
  const failWith = (cause: WriteRequirement['cause'], why: string): readonly WriteRequirement[] => [
    { cause, why, ...unsatisfiable },
  ];
  if (state === 'split')
    return failWith(
      'split',
      `${databaseName} is split: ${describeBlockedCommits(tally) ?? `${formatList(leaders)} accept writes`}`,
    );
  if (state === 'no-leader' && !holdsElections)
    return failWith('no-active', `${databaseName} has no ${getRolePhrases(database).activeNoun}`);
  const outageReason = explainServersDown(database, lab);
  // A failover manager with `withoutQuorum` leaves the servers running, so its own absence proves no outage.
  if (outageReason !== null && state !== 'lost')
    return failWith(database.withoutQuorum === undefined ? 'outage' : 'unknown', outageReason);
  if (state === 'unknown' || asking) return failWith('unknown', `The state of ${databaseName} is not known`);
  return state === 'no-leader' ? failWith('electing', `${databaseName} has no leader`) : [];
}

/**
 * Lists the databases whose quorum the failover manager (e.g. Patroni, Pacemaker) needs to promote a replica of the
 * given database, such as etcd or the manager's own membership. Without `promotionNeeds`, all databases count.
 */
const listManagerDatabases = (
  { promotionNeeds }: DatabaseView,
  talliedDatabases: readonly TalliedDatabase[],
): readonly TalliedDatabase[] =>
  talliedDatabases.filter(({ database }) => promotionNeeds?.includes(database.id) !== false);

/**
 * Requires the quorum of a failover manager that `freezes`, but only if the leader is lost and has to be replaced.
 * Other managers need nothing here: the quorum of one that stops the servers is always required, and one that
 * `continues` needs none.
 */
function listManagerRequirements(
  { database, tally: { leader } }: TalliedDatabase,
  talliedDatabases: readonly TalliedDatabase[],
): readonly WriteRequirement[] {
  const hasFailoverManager = database.promotedBy !== undefined;
  if (!hasFailoverManager || leader === null) return [];
  return listManagerDatabases(database, talliedDatabases)
    .filter((one) => one.database.withoutQuorum === 'freezes' && one.tally.state !== 'unknown')
    .map(({ database: managerDatabase, tally: managerTally }) => {
      const managerQuorum = buildQuorumRequirement(managerDatabase.short, managerTally);
      return {
        ...managerQuorum,
        cause: 'no-promotion',
        why: `${managerQuorum.why} to promote a copy`,
        appliesOnlyIfLost: [leader],
      };
    });
}

/**
 * Returns the requirements that cut links among the members of the failover manager add. The manager only promotes on
 * the side that has its quorum, so if the primary is lost, a standby must survive on that side. A manager that stops
 * servers without a quorum also stops a primary on any other side.
 */
function listPartitionRequirements(
  { database, tally: { leader } }: TalliedDatabase,
  talliedDatabases: readonly TalliedDatabase[],
): readonly WriteRequirement[] {
  // Only a database that stands for the membership of a manager has `traits.manager`, the name of that manager.
  const membership = listManagerDatabases(database, talliedDatabases).find(
    (one) => one.database.traits.manager !== undefined,
  );
  const hasFailoverManager = database.promotedBy !== undefined;
  if (!hasFailoverManager || leader === null || membership === undefined) return [];
  const { replicas: managerMembers, withoutQuorum, short: managerName } = membership.database;
  const hasCutLinks = managerMembers.some(({ cutFrom }) => cutFrom !== undefined);
  if (membership.tally.state === 'unknown' || withoutQuorum === 'continues' || !hasCutLinks) return [];

  const isLeaderCutOff =
    !isOnQuorumSide(leader, membership) && findUnreachablePeers(leader, membership.database) !== undefined;
  const stopsWithoutQuorum = withoutQuorum === undefined;
  if (isLeaderCutOff && stopsWithoutQuorum)
    return [{ cause: 'outage', why: `${leader} is cut off from the quorum of ${managerName}`, ...unsatisfiable }];
  const why = `No ${getRolePhrases(database).backupNoun} of ${database.short} is in the quorum of ${managerName}`;
  const successorsOnQuorumSide = listFailoverReadyNodes(database).filter((node) => isOnQuorumSide(node, membership));
  return [{ cause: 'no-successor', why, nodes: successorsOnQuorumSide, minSurvivors: 1, appliesOnlyIfLost: [leader] }];
}

/**
 * Whether a node is on the side of a partition that has the quorum of this database. A working voter always is. Another
 * node is if it reaches such a voter, unless each member must reach all others (`needsAllLinks`), as in Corosync.
 */
function isOnQuorumSide(node: string, { database, tally: { voting: workingVoters } }: TalliedDatabase): boolean {
  if (workingVoters.includes(node)) return true;
  if (database.traits.needsAllLinks === true) return false;
  return workingVoters.some((voter) => findUnreachablePeers(node, database)?.includes(voter) !== true);
}

/** Returns the members of a database to which a node's link is cut, or undefined if there are none. */
function findUnreachablePeers(node: string, { replicas }: DatabaseView): readonly string[] | undefined {
  return replicas.find((replica) => replica.node === node)?.cutFrom;
}

/**
 * Requires one working instance of each further component that writes depend on, such as OVN's northd. The model calls
 * these components `parts`.
 */
function listComponentRequirements({
  database: { parts: components = [], replicas },
  tally: { leader },
}: TalliedDatabase): readonly WriteRequirement[] {
  const { reachedBy: nodesReachingLeader } = replicas.find(({ node }) => node === leader) ?? {};
  return components.map(({ name, nodes: componentNodes, why, asking }): WriteRequirement => {
    // Only the instances that can reach the leader count. `reachedBy` is missing if no link to a client is cut, and
    // then all count.
    const nodes = componentNodes.filter((node) => node === leader || nodesReachingLeader?.includes(node) !== false);
    if (asking === true) return { cause: 'unknown', why: `The state of ${name} is not known`, ...unsatisfiable };
    if (nodes.length === 0) return { cause: 'part', why: why ?? `${name} works on no node`, nodes, minSurvivors: 1 };
    const whereItWorks = `${name} works ${plural(nodes.length, 'only ', '')}on ${formatList(nodes)}`;
    return { cause: 'part', why: whereItWorks, nodes, minSurvivors: 1 };
  });
}

/**
 * Requires the entry nodes (e.g. a load balancer), through which all clients connect. If no node is running at all,
 * they are not reported as the cause.
 */
function listEntryRequirements({ nodes, state }: VerdictInput): readonly WriteRequirement[] {
  if (nodes.every((node) => node.state !== 'running')) return [];
  return nodes
    .filter(({ entry }) => entry === true)
    .map((node): WriteRequirement => {
      const condition = describeUnavailability(node, state === 'forming');
      if (condition !== null) return { cause: 'entry', why: `${node.name} ${condition}`, ...unsatisfiable };
      return { cause: 'entry', why: `All clients connect through ${node.name}`, nodes: [node.name], minSurvivors: 1 };
    });
}

/** Says why clients cannot use an entry node, e.g. `is paused`. Null if no reason is known. */
function describeUnavailability(
  { state, cut, answers: observation }: VerdictInput['nodes'][number],
  isForming: boolean,
): string | null {
  // The engine cannot reach the node, which proves nothing about its clients.
  if (state === 'unreachable') return null;
  if (state === 'paused') return 'is paused';
  if (state !== 'running') return 'is not running';
  if (cut === true) return 'is disconnected';
  // Before the lab has formed, the entry node has no configuration and cannot respond.
  if (isForming) return null;
  const isUnresponsive = observation?.answers === false && observation.asking !== true;
  return isUnresponsive ? 'does not respond' : null;
}
