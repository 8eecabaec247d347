import { hasElections, type DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';

/**
 * Returns the leader of a database, or its primary if it has no elections. Null if there is none.
 * @param ignoredNode a node that does not count as the primary, because a disconnected primary still claims that role
 *   after another node was promoted
 */
export function findDatabaseLeader(database: DatabaseView, ignoredNode: string | null = null): string | null {
  const electedLeader = getQuorum(database).leader;
  if (electedLeader !== null) return electedLeader;
  if (hasElections(database)) return null;
  return (
    database.replicas.find(({ node, leads, answers }) => leads === true && answers && node !== ignoredNode)?.node ??
    null
  );
}

/**
 * Returns why the roles in a database are not stable yet, or null once all responding servers name the same leader. A
 * leaderless database only needs a quorum.
 * @param ignoredNode the broken node, whose reports do not count. Null if all nodes must agree
 */
export function describeInstability(view: LabView, databaseId: string, ignoredNode: string | null): string | null {
  const databaseView = view.databases.find(({ id }) => id === databaseId);
  if (databaseView === undefined) return `The state of ${databaseId} is unknown.`;
  if (databaseView.traits.leaderless === true)
    return getQuorum(databaseView).state === 'quorum' ? null : `${databaseView.title} has no quorum.`;
  const leader = findDatabaseLeader(databaseView, ignoredNode);
  if (leader === null) return `${databaseView.title} has no leader.`;
  if (leader === ignoredNode) return `${ignoredNode} still seems to lead.`;
  const candidate = databaseView.replicas.find(
    ({ node, role, answers }) => node !== ignoredNode && answers && role === 'candidate',
  );
  if (candidate !== undefined) return `${candidate.node} asks for votes.`;
  const { disagreeing: disagreeingNodes, disagreement: disagreementSentence, leaders } = getQuorum(databaseView);
  const writableNodes = leaders.filter((node) => node !== ignoredNode);
  if (writableNodes.length > 1) return `${formatList(writableNodes)} each accept writes.`;
  return disagreeingNodes.some((node) => node !== ignoredNode) ? disagreementSentence : null;
}

/** Returns why a repaired node does not count as recovered yet, or null once it responds and is connected. */
export function describePendingRepair(view: LabView | null, databaseId: string, node: string): string | null {
  // An auxiliary node such as a load balancer has no replica, so it only needs to respond.
  const auxiliaryNode = view?.nodes.find(({ name, auxiliary }) => name === node && auxiliary !== undefined);
  const isAuxiliaryResponding = auxiliaryNode?.answers.answers === true;
  if (isAuxiliaryResponding) return null;
  const databaseView = view?.databases.find(({ id }) => id === databaseId);
  const replica = databaseView?.replicas.find((candidateReplica) => candidateReplica.node === node);
  return replica?.answers === true && replica.connected !== false ? null : `${node} does not respond yet.`;
}
