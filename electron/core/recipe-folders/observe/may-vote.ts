import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import type { NodeStatusReport } from './database-view.ts';
import { warningDelaysMs } from './server-warnings.ts';

/**
 * Sets `mayVote` on the voters whose status script keeps failing, unless another server reports them as unreachable
 * too. The fault may be in the script alone, so the server may still be voting.
 */
export function markMayVote(
  database: DatabaseView,
  reports: readonly NodeStatusReport[],
  hasPersisted: HasPersisted,
): DatabaseView {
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
