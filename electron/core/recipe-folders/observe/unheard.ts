import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import type { Lasts } from '../../observers/lasting.ts';
import { delays } from './server-warnings.ts';

/**
 * Marks the voters that their leader calls unreachable. Such a voter may still get every write, so its own status shows
 * nothing.
 */
export function markUnheard(database: DatabaseView, lasts: Lasts): DatabaseView {
  const { leader } = tallyOf(database);
  const { peers, servers = [] } = database.replicas.find(({ node }) => node === leader) ?? {};
  if (peers === undefined) return database;
  const unheard = servers.filter(({ id }) => !peers.includes(id)).map(({ node }) => node);
  const replicas = database.replicas.map((replica): Replica => {
    const { node, kind, cut } = replica;
    const isUnheard = kind === 'voter' && cut !== true && unheard.includes(node);
    return isUnheard && lasts(`${database.id} unheard ${node}`, delays.connection)
      ? { ...replica, impaired: { cause: 'unreachable', message: `${leader} gets no messages from ${node}` } }
      : replica;
  });
  return { ...database, replicas };
}
