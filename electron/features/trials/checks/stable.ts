import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';

/**
 * The node that leads a database or has its active copy. Null if there is none.
 * @param ignored a node to ignore in databases without votes. If it is disconnected, it does not know that
 * another one was promoted
 */
export function leaderOf(database: DatabaseView, ignored: string | null = null): string | null {
  const byVote = quorumOf(database).leader;
  if (byVote !== null) return byVote;
  if (hasVotes(database)) return null;
  return (
    database.replicas.find(({ node, leads, answers }) => leads === true && answers && node !== ignored)?.node ?? null
  );
}

/**
 * Why the roles of a database are not stable yet. Null once all servers that respond name the same leader.
 * @param ignored the broken node, whose view does not count. Null if all nodes must agree
 */
export function instability(view: LabView, database: string, ignored: string | null): string | null {
  const found = view.databases.find(({ id }) => id === database);
  if (found === undefined) return `The state of ${database} is unknown.`;
  if (found.traits.leaderless === true)
    return quorumOf(found).state === 'quorum' ? null : `${found.title} has no quorum.`;
  const leader = leaderOf(found, ignored);
  if (leader === null) return `${found.title} has no leader.`;
  if (leader === ignored) return `${ignored} still seems to lead.`;
  const asking = found.replicas.find(({ node, role, answers }) => node !== ignored && answers && role === 'candidate');
  if (asking !== undefined) return `${asking.node} asks for votes.`;
  const { disagreeing, disagreement, leaders } = quorumOf(found);
  const rivals = leaders.filter((node) => node !== ignored);
  if (rivals.length > 1) return `${listed(rivals)} each accept writes.`;
  return disagreeing.some((node) => node !== ignored) ? disagreement : null;
}

/** What is still missing after a node was brought back. Null once it works again. */
export function missingAfterRepair(view: LabView | null, database: string, node: string): string | null {
  // A load balancer has no copy of the database. It is back once it responds.
  const auxiliary = view?.nodes.find(({ name, auxiliary }) => name === node && auxiliary !== undefined);
  if (auxiliary?.answers.answers === true) return null;
  const found = view?.databases.find(({ id }) => id === database);
  const replica = found?.replicas.find((one) => one.node === node);
  return replica?.answers === true && replica.connected !== false ? null : `${node} does not respond yet.`;
}
