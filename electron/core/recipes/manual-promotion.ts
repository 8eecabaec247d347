import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { getReplicationStatus, mayBeActive } from '../../../shared/verdict/activity.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';

/** The role names in messages about a product without elections, whose replicas are promoted manually. */
export interface ManualRoleNames {
  /** The role that accepts writes, e.g. `primary`. */
  readonly active: string;
  /** The plural of that role, to follow "are", e.g. `primaries`. */
  readonly activePlural: string;
  /** The role that replicates, e.g. `standby`. */
  readonly follower: string;
  /** A sentence that says how to resolve split brain (several active servers). */
  readonly splitRepairAdvice: string;
}

/** Returns the replica of a database on a node, if there is one. */
export function findReplica(database: DatabaseView | undefined, node: string): Replica | undefined {
  return database?.replicas.find((replica) => replica.node === node);
}

/** Whether the server of a node responds, and knows its role. */
export function respondsWithRole(database: DatabaseView | undefined, node: string): boolean {
  const replica = findReplica(database, node);
  return replica?.answers === true && replica.leads !== null;
}

/**
 * Returns the one node whose server accepts writes.
 * @throws LabError 'input/invalid' with field `node` if there is none, or more than one; 'source/silent' if it may be a
 *   node that does not respond
 */
export function requireSingleActive(database: DatabaseView | undefined, roleNames: ManualRoleNames): string {
  const activeNodes = database === undefined ? [] : getQuorum(database).leaders;
  const [node] = activeNodes;
  const createInputError = (message: string, fix: string) =>
    new LabError('input/invalid', message, { field: 'node', fix });
  if (activeNodes.length > 1)
    throw createInputError(
      `${formatList(activeNodes)} are ${roleNames.activePlural} now.`,
      roleNames.splitRepairAdvice,
    );
  if (node !== undefined) return node;
  const unresponsiveActive = database?.replicas.find(mayBeActive);
  if (unresponsiveActive === undefined)
    throw createInputError(`There is no ${roleNames.active} now.`, `Promote a ${roleNames.follower} first.`);
  throw new LabError(
    'source/silent',
    `${unresponsiveActive.node} was the ${roleNames.active}, but does not respond now.`,
    {
      fix: `Try again, because a busy machine responds late. If that does not help, promote a ${roleNames.follower}.`,
    },
  );
}

/**
 * A wait condition: returns null once one server is active and these nodes follow it, otherwise what is missing.
 * @param describeFollowerProblem returns why a node does not follow yet, or null
 */
export function describeMissingActiveOrFollowers(
  database: DatabaseView,
  nodes: readonly string[],
  roleNames: ManualRoleNames,
  describeFollowerProblem: (node: string) => string | null,
): string | null {
  const { state, leader: activeNode, leaders: activeNodes } = getQuorum(database);
  if (state === 'split') return `${formatList(activeNodes)} are ${roleNames.activePlural}`;
  if (state === 'unknown') return `it is unknown which server is the ${roleNames.active}`;
  if (activeNode === null) return `there is no ${roleNames.active}`;
  for (const node of nodes) {
    const problem = node === activeNode ? null : describeFollowerProblem(node);
    if (problem !== null) return `${database.short} on ${node}: ${problem}`;
  }
  return null;
}

/**
 * A wait condition: returns null once the server of a node follows the active one, otherwise the reason why it does
 * not.
 */
export function describeWhyNotFollowing(database: DatabaseView, node: string): string | null {
  const replica = findReplica(database, node);
  if (replica?.answers !== true) return replica?.status ?? 'does not respond yet';
  const replication = getReplicationStatus(replica, database);
  if (replication === null) return replica.role ?? 'has no data';
  return replication.state === 'follows' ? null : replication.reason;
}
