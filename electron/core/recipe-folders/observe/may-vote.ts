import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import type { NodeStatusResult } from './database-view.ts';
import { warningDelaysMs } from './server-warnings.ts';

/**
 * Sets `mayVote` on the voters whose status script keeps failing. The fault may be in the script alone, so such a
 * server may still be voting. The flag is not set if another server reports the voter as unreachable.
 */
export function markPossibleVoters(
  database: DatabaseView,
  reports: readonly NodeStatusResult[],
  hasPersisted: HasPersisted,
): DatabaseView {
  // A replica's `servers` are the members that it knows, and its `peers` are the ids of those that it reaches.
  const unreachableNodes = database.replicas.flatMap(({ servers, peers, foreign }) =>
    servers.filter(({ id }) => foreign !== true && peers?.includes(id) === false).map(({ node }) => node),
  );
  const replicas = database.replicas.map((replica): Replica => {
    const { node, kind, votes, cut, refusesStatus } = replica;
    // In a leaderless group, being reachable does not prove that a server votes: one that refuses to report its status
    // may have left the group.
    if (refusesStatus === true && database.traits.leaderless === true) return replica;
    const isScriptFailing =
      kind === 'unknown' && reports.some(({ name, failure }) => name === node && failure !== null);
    const mayVote = isScriptFailing && votes === true && cut !== true && !unreachableNodes.includes(node);
    // A crash also makes the script fail, and the other servers need a moment to notice it. So the condition must
    // persist.
    const debounceKey = `${database.id} fails ${node}`;
    return mayVote && hasPersisted(debounceKey, warningDelaysMs.server) ? { ...replica, mayVote } : replica;
  });
  return { ...database, replicas };
}
