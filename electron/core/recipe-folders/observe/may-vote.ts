import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import type { Lasts } from '../../observers/lasting.ts';
import type { NodeReport } from './database-view.ts';
import { delays } from './server-warnings.ts';

/**
 * Marks the voters whose status script keeps failing, unless another server has lost them too. The fault can be in the
 * script alone.
 */
export function markMayVote(database: DatabaseView, reports: readonly NodeReport[], lasts: Lasts): DatabaseView {
  const unreached = database.replicas.flatMap(({ servers, peers }) =>
    servers.filter(({ id }) => peers?.includes(id) === false).map(({ node }) => node),
  );
  const replicas = database.replicas.map((replica): Replica => {
    const { node, kind, votes, cut, refusesStatus } = replica;
    // In a leaderless group, a server that refuses may have left it, although the others still reach it.
    if (refusesStatus === true && database.traits.leaderless === true) return replica;
    const fails = kind === 'unknown' && reports.some(({ name, failure }) => name === node && failure !== null);
    const mayVote = fails && votes === true && cut !== true && !unreached.includes(node);
    // Right after a crash, the others still name the server as their leader.
    return mayVote && lasts(`${database.id} fails ${node}`, delays.server) ? { ...replica, mayVote } : replica;
  });
  return { ...database, replicas };
}
