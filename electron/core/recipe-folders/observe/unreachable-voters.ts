import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import { warningDelaysMs } from './server-warnings.ts';

/**
 * Marks as impaired the voters that their leader reports as unreachable. Such a voter may still receive every write, so
 * its own status shows no problem.
 */
export function markUnreachableVoters(database: DatabaseView, hasPersisted: HasPersisted): DatabaseView {
  const { leader } = getTally(database);
  // `servers` are the members that the leader knows, and `peers` are the ids of those that it reaches.
  const { peers, servers = [] } = database.replicas.find(({ node }) => node === leader) ?? {};
  if (peers === undefined) return database;
  const unreachable = servers.filter(({ id }) => !peers.includes(id)).map(({ node }) => node);
  const replicas = database.replicas.map((replica): Replica => {
    const { node, kind, cut } = replica;
    const isUnreachable = kind === 'voter' && cut !== true && unreachable.includes(node);
    return isUnreachable && hasPersisted(`${database.id} unheard ${node}`, warningDelaysMs.connection)
      ? { ...replica, impaired: { cause: 'unreachable', message: `${leader} gets no messages from ${node}` } }
      : replica;
  });
  return { ...database, replicas };
}
