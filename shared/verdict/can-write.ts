import { describeBlockedCommits } from './activity-text.ts';
import { listFailoverReadyNodes } from './activity.ts';
import { getRolePhrases } from './role-phrases.ts';
import { listDatabaseRequirements, quorumRequirement } from './database-requirements.ts';
import type { VerdictInput } from './verdict-types.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import { unsatisfiable, listObstacles, type WriteRequirement, type WriteObstacle } from './write-requirements.ts';
import { getTally } from './quorum.ts';
import { formatList, plural } from '../text/sentences.ts';

/** Whether clients can write, and the first reason if they cannot. */
export type Writability = { readonly can: true } | ({ readonly can: false } & WriteObstacle);

/**
 * Decides whether clients can write to every database if the `lost` nodes fail at once, and no administrator
 * intervenes. A pause for an election or an automatic promotion does not count. The headline, the margins and all
 * forecasts derive from this (docs/headline.md).
 */
export const canWrite = (lab: VerdictInput, lost: readonly string[]): Writability =>
  evaluateRequirements(listWriteRequirements(lab), lost);

/** {@link canWrite} for one database, whatever happens to the rest of its lab. */
export const canWriteTo = (database: DatabaseView, lost: readonly string[]): Writability =>
  canWrite({ state: 'complete', nodes: [], databases: [database] }, lost);

/**
 * {@link canWrite} with precomputed requirements, so that many sets of lost nodes can share one result of
 * {@link listWriteRequirements}.
 */
export function evaluateRequirements(requirements: readonly WriteRequirement[], lost: readonly string[]): Writability {
  const [first] = listObstacles(requirements, lost);
  return first === undefined ? { can: true } : { can: false, ...first };
}

/** A database together with its tally: the count of its votes or active replicas, and the resulting state. */
interface TalliedDatabase {
  readonly database: DatabaseView;
  readonly tally: Tally;
}

/**
 * Lists all requirements that writes currently depend on: those on the entry nodes, and for each database those on its
 * replicas, its present state, its failover manager, its cut links and its other components.
 * A requirement says that `count` of its `nodes` must survive. With `onlyIfLost`, it only applies if the nodes in
 * `onlyIfLost` are lost. `...unsatisfiable` sets `nodes` and `count` so that the requirement always fails.
 * `short` is a database's short name. `promotedBy` names its failover manager (e.g. Patroni), and is missing if it has
 * none.
 */
export function listWriteRequirements(lab: VerdictInput): readonly WriteRequirement[] {
  const talliedDatabases = lab.databases.map((database) => ({ database, tally: getTally(database) }));
  return [
    ...entryRequirements(lab),
    ...talliedDatabases.flatMap((one) =>
      [
        ...replicaRequirements(one),
        ...stateRequirements(one),
        ...managerRequirements(one, talliedDatabases),
        ...partitionRequirements(one, talliedDatabases),
        ...componentRequirements(one),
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

/** Returns a database's requirements on its own replicas, relaxed if it keeps running without a quorum. */
function replicaRequirements({ database, tally }: TalliedDatabase): readonly WriteRequirement[] {
  const requirements = listDatabaseRequirements(database, tally);
  // `withoutQuorum` says what the database does when its quorum is lost. With `freezes`, writes continue and only a
  // failover needs the quorum (see `managerRequirements`). With `continues`, one member is enough.
  const otherRequirements = requirements.filter(({ cause }) => cause !== 'no-quorum');
  if (tally.state === 'unknown' || database.withoutQuorum === 'freezes') return otherRequirements;
  if (database.withoutQuorum === undefined) return requirements;
  return [
    { cause: 'no-quorum', why: `${database.short} needs one member`, nodes: tally.voting, count: 1 },
    ...otherRequirements,
  ];
}

/** Returns an unsatisfiable requirement if the database's present state already prevents writes, or is unknown. */
function stateRequirements({ database, tally }: TalliedDatabase): readonly WriteRequirement[] {
  const { state, votes, leaders, asking } = tally;
  const { short } = database;
  const failWith = (cause: WriteRequirement['cause'], why: string): readonly WriteRequirement[] => [
    { cause, why, ...unsatisfiable },
  ];
  if (state === 'split')
    return failWith(
      'split',
      `${short} is split: ${describeBlockedCommits(tally) ?? `${formatList(leaders)} take writes`}`,
    );
  if (state === 'no-leader' && !votes)
    return failWith('no-active', `${short} has no ${getRolePhrases(database).missing}`);
  const outageReason = explainOnlyReplicaOutage(database);
  if (outageReason !== null) return failWith('outage', outageReason);
  if (state === 'unknown' || asking) return failWith('unknown', `The state of ${short} is not known`);
  return state === 'no-leader' ? failWith('electing', `${short} has no leader`) : [];
}

/**
 * Explains an outage of a database with a single replica whose node is stopped, paused or disconnected. The outage is
 * certain although no server responds. This also requires that a client node responds, i.e. a node of the kind `none`,
 * which has no replica. Returns null in any other case.
 */
function explainOnlyReplicaOutage({ replicas }: DatabaseView): string | null {
  const [onlyReplica, secondReplica] = replicas.filter(({ kind }) => kind !== 'none');
  const hasRunningClientNode = replicas.some(({ kind, answers }) => kind === 'none' && answers);
  if (onlyReplica === undefined || secondReplica !== undefined || !hasRunningClientNode) return null;
  const explain = (condition: string) => `${onlyReplica.node} has the only copy, and is ${condition}`;
  if (onlyReplica.kind === 'gone') return explain('not running');
  if (onlyReplica.kind === 'frozen') return explain('paused');
  return onlyReplica.cut ? explain('disconnected') : null;
}

/**
 * Lists the databases whose quorum the failover manager (e.g. Patroni, Pacemaker) needs to promote a replica of the
 * given database. Without `promotionNeeds`, that is all databases.
 */
const listManagerDatabases = (
  { promotionNeeds }: DatabaseView,
  talliedDatabases: readonly TalliedDatabase[],
): readonly TalliedDatabase[] =>
  talliedDatabases.filter(({ database }) => promotionNeeds?.includes(database.id) !== false);

/**
 * Requires the manager's quorum for a failover. A manager that freezes without its quorum keeps the active replica
 * running, but cannot replace it.
 */
function managerRequirements(
  { database, tally: { leader } }: TalliedDatabase,
  talliedDatabases: readonly TalliedDatabase[],
): readonly WriteRequirement[] {
  if (database.promotedBy === undefined || leader === null) return [];
  return listManagerDatabases(database, talliedDatabases)
    .filter((manager) => manager.database.withoutQuorum === 'freezes' && manager.tally.state !== 'unknown')
    .map((manager) => {
      const managerQuorum = quorumRequirement(manager.database.short, manager.tally);
      return {
        ...managerQuorum,
        cause: 'no-promotion',
        why: `${managerQuorum.why} to promote a copy`,
        onlyIfLost: [leader],
      };
    });
}

/**
 * Returns the requirements that cut links add. A failover manager only runs servers on the side that has its quorum. So
 * the primary must be on that side, and if the primary is lost, so must a standby that can take over.
 */
function partitionRequirements(
  { database, tally: { leader } }: TalliedDatabase,
  talliedDatabases: readonly TalliedDatabase[],
): readonly WriteRequirement[] {
  const manager = listManagerDatabases(database, talliedDatabases).find(
    (one) => one.database.traits.manager !== undefined,
  );
  if (database.promotedBy === undefined || leader === null || manager === undefined) return [];
  const { replicas, withoutQuorum, short, traits } = manager.database;
  const { state, voting } = manager.tally;
  if (state === 'unknown' || withoutQuorum === 'continues' || replicas.every(({ cutFrom }) => cutFrom === undefined))
    return [];
  const cutFrom = (node: string) => replicas.find((one) => one.node === node)?.cutFrom;
  // The manager's voters can be its own daemons, which need all links among them (`needsAllLinks`), or an external
  // store such as etcd. For a store, it is enough that the node reaches one of the voters.
  const isOnQuorumSide = (node: string) =>
    voting.includes(node) ||
    (traits.needsAllLinks !== true && voting.some((voter) => cutFrom(node)?.includes(voter) !== true));
  const isLeaderCutOff = !isOnQuorumSide(leader) && cutFrom(leader) !== undefined;
  if (isLeaderCutOff && withoutQuorum === undefined)
    return [{ cause: 'outage', why: `${leader} is cut off from the quorum of ${short}`, ...unsatisfiable }];
  const why = `No ${getRolePhrases(database).backup} of ${database.short} is in the quorum of ${short}`;
  const successorsOnQuorumSide = listFailoverReadyNodes(database).filter(isOnQuorumSide);
  return [{ cause: 'no-successor', why, nodes: successorsOnQuorumSide, count: 1, onlyIfLost: [leader] }];
}

/** Requires one working instance of each further component that writes depend on (see `NeededPart`). */
function componentRequirements({
  database: { parts = [], replicas },
  tally: { leader },
}: TalliedDatabase): readonly WriteRequirement[] {
  const { reachedBy } = replicas.find(({ node }) => node === leader) ?? {};
  return parts.map(({ name, nodes: partNodes, why, asking }): WriteRequirement => {
    // Only the instances that can reach the leader count. Without `reachedBy`, all can.
    const nodes = partNodes.filter((node) => node === leader || reachedBy?.includes(node) !== false);
    if (asking === true) return { cause: 'unknown', why: `The state of ${name} is not known`, ...unsatisfiable };
    const only = plural(nodes.length, 'only ', '');
    const whereItWorks =
      nodes.length === 0 ? `${name} works on no node` : `${name} works ${only}on ${formatList(nodes)}`;
    return { cause: 'part', why: nodes.length === 0 ? (why ?? whereItWorks) : whereItWorks, nodes, count: 1 };
  });
}

/**
 * Requires the entry nodes (e.g. a load balancer), through which all clients connect. If no node is running at all,
 * they are not reported as the cause.
 */
function entryRequirements({ nodes, state }: VerdictInput): readonly WriteRequirement[] {
  if (nodes.every((node) => node.state !== 'running')) return [];
  return nodes
    .filter(({ entry }) => entry === true)
    .map((node): WriteRequirement => {
      const condition = describeUnavailability(node, state === 'forming');
      if (condition !== null) return { cause: 'entry', why: `${node.name} ${condition}`, ...unsatisfiable };
      return { cause: 'entry', why: `All clients connect through ${node.name}`, nodes: [node.name], count: 1 };
    });
}

/** Says why clients cannot use an entry node, e.g. `is paused`. Null if no reason is known. */
function describeUnavailability(
  { state, cut, answers }: VerdictInput['nodes'][number],
  isForming: boolean,
): string | null {
  // The engine cannot reach the node, which proves nothing about its clients.
  if (state === 'unreachable') return null;
  if (state === 'paused') return 'is paused';
  if (state !== 'running') return 'is not running';
  if (cut === true) return 'is disconnected';
  // Before the lab has formed, the entry node has no configuration and cannot respond.
  if (isForming) return null;
  const isUnresponsive = answers?.answers === false && answers.asking !== true;
  return isUnresponsive ? 'does not respond' : null;
}
