import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';

/**
 * Returns the leader of a database, or its primary if it has no elections. Null if there is none.
 * @param ignored a node that does not count as the primary. A disconnected primary does not know that another node was
 *   promoted
 */
export function findDatabaseLeader(database: DatabaseView, ignored: string | null = null): string | null {
  const electedLeader = getQuorum(database).leader;
  if (electedLeader !== null) return electedLeader;
  if (hasVotes(database)) return null;
  return (
    database.replicas.find(({ node, leads, answers }) => leads === true && answers && node !== ignored)?.node ?? null
  );
}

/**
 * Returns why the roles in a database are not stable yet, or null once all responding servers name the same leader. A
 * leaderless database only needs a quorum.
 * @param ignored the broken node, whose view does not count. Null if all nodes must agree
 */
export function describeInstability(view: LabView, database: string, ignored: string | null): string | null {
  const databaseView = view.databases.find(({ id }) => id === database);
  if (databaseView === undefined) return `The state of ${database} is unknown.`;
  if (databaseView.traits.leaderless === true)
    return getQuorum(databaseView).state === 'quorum' ? null : `${databaseView.title} has no quorum.`;
  const leader = findDatabaseLeader(databaseView, ignored);
  if (leader === null) return `${databaseView.title} has no leader.`;
  if (leader === ignored) return `${ignored} still seems to lead.`;
  const candidate = databaseView.replicas.find(
    ({ node, role, answers }) => node !== ignored && answers && role === 'candidate',
  );
  if (candidate !== undefined) return `${candidate.node} asks for votes.`;
  const { disagreeing, disagreement, leaders } = getQuorum(databaseView);
  const writableNodes = leaders.filter((node) => node !== ignored);
  if (writableNodes.length > 1) return `${formatList(writableNodes)} each accept writes.`;
  return disagreeing.some((node) => node !== ignored) ? disagreement : null;
}

/** Returns why a repaired node does not count as recovered yet, or null once it responds and is connected. */
export function describePendingRepair(view: LabView | null, database: string, node: string): string | null {
  // An auxiliary node such as a load balancer has no replica, so it only needs to respond.
  const auxiliaryNode = view?.nodes.find(({ name, auxiliary }) => name === node && auxiliary !== undefined);
  const isAuxiliaryResponding = auxiliaryNode?.answers.answers === true;
  if (isAuxiliaryResponding) return null;
  const databaseView = view?.databases.find(({ id }) => id === database);
  const replica = databaseView?.replicas.find((one) => one.node === node);
  return replica?.answers === true && replica.connected !== false ? null : `${node} does not respond yet.`;
}
