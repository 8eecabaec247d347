import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { WarningCode } from '../../../../shared/model/warning-codes.ts';
import { getReplicationStatus } from '../../../../shared/verdict/activity.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { listWorkingNodes } from '../../../../shared/verdict/working.ts';
import { nodeCommand } from '../../recipes/commands.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { StepOf } from '../../steps/step.ts';
import type { FileDatabase } from '../format/recipe-file.ts';
import { isReplicaWorking } from './members.ts';

/** How long a cluster may take to form. Some products first copy all data to a new member. */
export const clusterFormTimeoutMs = 180_000;

/** How long a status line may be invalid before a wait fails, e.g. while its server starts. */
const invalidStatusToleranceMs = 15_000;

/** How long a server may keep crashing before a wait fails, e.g. because another one has not started yet. */
const crashToleranceMs = 10_000;

/** How long a member that was set up earlier may fail to replicate from a running primary before a wait fails. */
const reconnectTimeoutMs = 30_000;

/**
 * Describes what keeps a database from being fully formed, or returns null if nothing does. It is formed when each of
 * these nodes leads or follows in it, and it has exactly one leader or primary. With elections, the nodes must also
 * agree on the members and on the leader.
 * @param removedNodes the removed nodes, which must no longer be in any member list
 */
export function describeUnformedDatabase(
  database: DatabaseView,
  nodes: readonly string[],
  removedNodes: readonly string[] = [],
): string | null {
  const { short: databaseName, traits } = database;
  for (const node of nodes) {
    const why = explainNotWorking(database, node);
    if (why !== null) return `${databaseName} on ${node}: ${why}`;
  }
  const { state, leaders, disagreement } = getTally(database);
  if (state === 'split') return `${databaseName} is split: ${formatList(leaders)} accept writes`;
  // The state `quorum` means that the database works, even if it has a primary instead of elections.
  if (state !== 'quorum') return `${databaseName} has no ${state === 'lost' ? 'quorum' : traits.words.leader} yet`;
  if (!hasElections(database)) return null;
  // `disagreement` is a sentence on which node names which leader, or null if they agree.
  return describeWrongMemberList(database, nodes, removedNodes) ?? disagreement;
}

/**
 * Describes the first node whose member list lacks one of `nodes` as a voter, or still has a removed node. A node that
 * reports no member list passes.
 */
function describeWrongMemberList(
  database: DatabaseView,
  nodes: readonly string[],
  removedNodes: readonly string[],
): string | null {
  const databaseName = database.short;
  for (const node of nodes) {
    const memberList = findReplica(database, node)?.servers ?? [];
    const unlistedNodes = nodes.filter(
      (otherNode) => !memberList.some((server) => server.node === otherNode && server.role === 'voter'),
    );
    const hasMemberList = memberList.length > 0;
    if (hasMemberList && unlistedNodes.length > 0)
      return `${databaseName} on ${node} does not list ${formatList(unlistedNodes)} as a voter`;
    const stillListed = removedNodes.filter((otherNode) => memberList.some((server) => server.node === otherNode));
    if (stillListed.length > 0) return `${databaseName} on ${node} still lists ${formatList(stillListed)}`;
  }
  return null;
}

/** Says why a node neither leads nor follows in a database, or returns null if it does one of the two. */
function explainNotWorking(database: DatabaseView, node: string): string | null {
  const replica = findReplica(database, node);
  if (replica?.answers !== true) return replica?.status ?? 'no response yet';
  if (replica.kind === 'none') return 'not set up';
  const replication = getReplicationStatus(replica, database);
  // Only a standby of a primary has a replication status. For any other replica, its role decides.
  if (replication === null) return isReplicaWorking(replica) ? null : (replica.role ?? replica.kind);
  // A standby's status script has to report whether it is connected to its primary.
  if (replica.connected === null) return 'its status does not say whether it is `connected`';
  return replication.state === 'follows' ? null : replication.reason;
}

/**
 * The step that waits until a node has the role that an action was meant to give it. Otherwise the next change would be
 * planned with the old role.
 */
export function waitForRoleStep(database: FileDatabase, node: string, role: 'leader' | 'follower'): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'role',
    title: `Wait until ${node} is ${role === 'leader' ? 'the' : 'a working'} ${database.words[role]}`,
    node,
    timeout: clusterFormTimeoutMs,
    unmet: ({ databases }) => {
      const observedDatabase = databases.find(({ id }) => id === database.id);
      const replica = findReplica(observedDatabase, node);
      if (observedDatabase === undefined || replica?.answers !== true) return replica?.status ?? 'no response yet';
      const shouldLead = role === 'leader';
      if (replica.leads !== shouldLead) return `${node} is still ${replica.role ?? replica.kind}`;
      return shouldLead ? null : explainNotWorking(observedDatabase, node);
    },
    exportedCommands: [],
  };
}

/**
 * Lists the members that a change waits for: those that were leading or following properly before it. A member that was
 * already broken, or was held back on purpose, might never work.
 */
export function listAwaitedMembers(
  viewBefore: Pick<LabView, 'databases'> | null,
  databaseId: string,
): readonly string[] {
  const database = viewBefore?.databases.find(({ id }) => id === databaseId);
  return database === undefined
    ? []
    : listWorkingNodes(database).filter((node) => explainNotWorking(database, node) === null);
}

/**
 * Creates a check that ends a wait early if a problem persists.
 * @returns a function to call for each view, with null if the view shows no problem. It throws LabError
 *   'command/failed' once there has been a problem for `toleranceMs`
 */
function createPersistenceCheck(
  toleranceMs: number,
): (at: Millis, problem: { readonly message: string; readonly fix?: string } | null) => void {
  let firstSeenAt: Millis | null = null;
  return (at, problem) => {
    if (problem === null) {
      firstSeenAt = null;
      return;
    }
    firstSeenAt ??= at;
    if (at - firstSeenAt < toleranceMs) return;
    firstSeenAt = null;
    throw new LabError('command/failed', problem.message, problem.fix === undefined ? {} : { fix: problem.fix });
  };
}

/**
 * Creates a check to call with each view of a wait. It fails the wait, with the cause, if the server on one of these
 * nodes keeps crashing.
 * @param otherFatalCodes the codes of further warnings that fail the wait if they persist
 */
export function createCrashCheck(
  nodes: readonly string[],
  otherFatalCodes: readonly WarningCode[] = [],
): (view: LabView) => void {
  const fatalCodes = ['replica/crashing', ...otherFatalCodes];
  const throwIfPersistent = createPersistenceCheck(crashToleranceMs);
  return ({ at, warnings }) => {
    const warning = warnings.find(({ code, node = '' }) => fatalCodes.includes(code) && nodes.includes(node));
    const logSuffix = warning?.quote === undefined ? '' : ` Its log: ${warning.quote.text}`;
    const advice = warning?.fix === undefined || warning.isCauseUnknown === true ? {} : { fix: warning.fix };
    throwIfPersistent(at, warning === undefined ? null : { message: `${warning.message}${logSuffix}`, ...advice });
  };
}

/**
 * Finds a node whose status script prints an invalid line. If that persists, the script is faulty, and the server is
 * not merely slow to start.
 */
function findInvalidStatus({ databases }: LabView, nodes: readonly string[]) {
  const invalidReplica = databases
    .flatMap(({ replicas }) => replicas)
    .find(({ node, hasInvalidStatus }) => nodes.includes(node) && hasInvalidStatus === true);
  return invalidReplica === undefined ? null : { message: `On ${invalidReplica.node}, ${invalidReplica.status}` };
}

/** Finds a follower that does not replicate, although its database has a primary. */
function findNonReplicatingFollower({ databases }: LabView, nodes: readonly string[]) {
  for (const database of databases.filter((one) => getTally(one).leader !== null)) {
    for (const replica of database.replicas.filter(({ node, answers }) => nodes.includes(node) && answers)) {
      const replication = getReplicationStatus(replica, database);
      if (replication?.state === 'outOfSync')
        return {
          message: `${database.short} on ${replica.node} does not replicate: ${replication.reason}.`,
          fix: `${replica.node} is set up, so it was left as it is. Repair its replication, or remove it.`,
        };
    }
  }
  return null;
}

/**
 * The step that waits until these nodes work in every database, and until no step of their set-up is missing. It also
 * waits for the members that worked in `viewBefore`. It fails early if a status line stays invalid, a server keeps
 * crashing, or one of `alreadySetUpNodes` does not resume replication.
 * @param alreadySetUpNodes those of `nodes` that an earlier run has set up, and that this run leaves as they are
 * @param clusterSize only used by the commands that stand for this wait in an exported script
 */
export function waitForMembersStep(
  id: string,
  nodes: readonly string[],
  {
    viewBefore,
    clusterSize,
    alreadySetUpNodes = [],
  }: {
    readonly viewBefore: LabView | null;
    readonly clusterSize: number;
    readonly alreadySetUpNodes?: readonly string[];
  },
): StepOf<'wait'> {
  const failIfStatusStaysInvalid = createPersistenceCheck(invalidStatusToleranceMs);
  const failIfNotReplicating = createPersistenceCheck(reconnectTimeoutMs);
  const failIfCrashing = createCrashCheck(nodes);
  return {
    kind: 'wait',
    id,
    title: nodes.length <= 1 ? `Wait until ${nodes[0]} is a working member` : 'Wait until all members work',
    timeout: clusterFormTimeoutMs,
    unmet: (view) => {
      if (view.databases.length === 0) return 'no response yet';
      failIfStatusStaysInvalid(view.at, findInvalidStatus(view, nodes));
      failIfCrashing(view);
      failIfNotReplicating(view.at, findNonReplicatingFollower(view, alreadySetUpNodes));
      for (const database of view.databases) {
        const unmetReason = describeUnformedDatabase(database, [
          ...new Set([...nodes, ...listAwaitedMembers(viewBefore, database.id)]),
        ]);
        if (unmetReason !== null) return unmetReason;
      }
      const unfinishedNode = view.nodes.find(({ name, unfinished }) => nodes.includes(name) && unfinished === true);
      return unfinishedNode === undefined ? null : `${unfinishedNode.name} is not marked as a member yet`;
    },
    exportedCommands: nodes.map((node) =>
      nodeCommand(node, 'timeout', String(clusterFormTimeoutMs / 1000), 'node-status', '--wait', String(clusterSize)),
    ),
  };
}
