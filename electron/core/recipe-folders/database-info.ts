import type { DatabaseInfo } from '../../../shared/model/database.ts';
import type { FileDatabase, RecipeFile } from './format/recipe-file.ts';

/**
 * Converts a database declared in a recipe folder's `recipe.yaml` to the `DatabaseInfo` that product-independent code
 * uses.
 */
export function toDatabaseInfo(database: FileDatabase, file: Pick<RecipeFile, 'databases' | 'founders'>): DatabaseInfo {
  const { id, title, short, label, kind, words, ports } = database;
  // The title of the failover manager, if any, that needs this database in order to promote a replica.
  const manager = file.databases.find(({ promotedBy }) => promotedBy?.needs === id)?.promotedBy?.title;
  return {
    id,
    title,
    short,
    protocol: kind,
    traits: {
      decides: kind === 'majority' ? 'majority' : 'promotion',
      label,
      words,
      ...(database.leaderless ? { leaderless: true } : {}),
      ...(database.forwardsWrites ? { forwardsWrites: true } : {}),
      ...(kind === 'majority' && file.founders === 'all' ? { startsWithAllVoters: true } : {}),
      ...(manager === undefined ? {} : { manager }),
    },
    ...(ports === null
      ? {}
      : { ports: { peers: ports.peers, ...(ports.clients === null ? {} : { clients: ports.clients }) } }),
  };
}
