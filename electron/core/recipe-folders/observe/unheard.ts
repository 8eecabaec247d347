import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import type { Lasts } from '../../observers/lasting.ts';
import { delays } from './server-warnings.ts';

/**
 * Marks as impaired the voters that their leader reports as unreachable. Such a voter may still receive every write, so
 * its own status shows no problem.
 */
export function markUnheard(database: DatabaseView, hasPersisted: Lasts): DatabaseView {
  const { leader } = tallyOf(database);
  const { peers, servers = [] } = database.replicas.find(({ node }) => node === leader) ?? {};
  if (peers === undefined) return database;
  const unreachable = servers.filter(({ id }) => !peers.includes(id)).map(({ node }) => node);
  const replicas = database.replicas.map((replica): Replica => {
    const { node, kind, cut } = replica;
    const isUnreachable = kind === 'voter' && cut !== true && unreachable.includes(node);
    return isUnreachable && hasPersisted(`${database.id} unheard ${node}`, delays.connection)
      ? { ...replica, impaired: { cause: 'unreachable', message: `${leader} gets no messages from ${node}` } }
      : replica;
  });
  return { ...database, replicas };
}
