import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import type { NodeStatusReport } from './database-view.ts';
import { warningDelaysMs } from './server-warnings.ts';

/**
 * Sets `mayVote` on the voters whose status script keeps failing. The fault may be in the script alone, so such a
 * server may still be voting. The flag is not set if another server reports the voter as unreachable.
 */
export function markMayVote(
  database: DatabaseView,
  reports: readonly NodeStatusReport[],
  hasPersisted: HasPersisted,
): DatabaseView {
  // A replica's `servers` are the members that it knows, and its `peers` are the ids of those that it reaches.
  const unreachable = database.replicas.flatMap(({ servers, peers }) =>
    servers.filter(({ id }) => peers?.includes(id) === false).map(({ node }) => node),
  );
  const replicas = database.replicas.map((replica): Replica => {
    const { node, kind, votes, cut, refusesStatus } = replica;
    // In a leaderless group, a server that refuses to report its status may have left the group, although the others
    // still reach it.
    if (refusesStatus === true && database.traits.leaderless === true) return replica;
    const isScriptFailing =
      kind === 'unknown' && reports.some(({ name, failure }) => name === node && failure !== null);
    const mayVote = isScriptFailing && votes === true && cut !== true && !unreachable.includes(node);
    // Debounce this: right after a crash, the others still name the server as their leader.
    return mayVote && hasPersisted(`${database.id} fails ${node}`, warningDelaysMs.server)
      ? { ...replica, mayVote }
      : replica;
  });
  return { ...database, replicas };
}
