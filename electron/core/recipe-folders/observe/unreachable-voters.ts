import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import { warningDelaysMs } from './server-warnings.ts';

/**
 * Marks as impaired the voters that their leader reports as unreachable. Such a voter may still receive every write, so
 * its own status shows no problem.
 */
export function markUnreachableVoters(database: DatabaseView, hasPersisted: HasPersisted): DatabaseView {
  const { leader } = getTally(database);
  const { peers: reachableServerIds, servers: knownServers = [] } =
    database.replicas.find(({ node }) => node === leader) ?? {};
  if (reachableServerIds === undefined) return database;
  const unreachableNodes = knownServers.filter(({ id }) => !reachableServerIds.includes(id)).map(({ node }) => node);
  const replicas = database.replicas.map((replica): Replica => {
    const { node, kind, cut: isCut } = replica;
    const isUnreachable = kind === 'voter' && isCut !== true && unreachableNodes.includes(node);
    return isUnreachable && hasPersisted(`${database.id} unheard ${node}`, warningDelaysMs.connection)
      ? { ...replica, impaired: { cause: 'unreachable', message: `${leader} gets no messages from ${node}` } }
      : replica;
  });
  return { ...database, replicas };
}
