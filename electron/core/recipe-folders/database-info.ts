import type { DatabaseInfo } from '../../../shared/model/database.ts';
import type { FileDatabase, RecipeFile } from './format/recipe-file.ts';

/**
 * Converts a database declared in a recipe folder's `recipe.yaml` to the `DatabaseInfo` that product-independent code
 * uses.
 */
export function toDatabaseInfo(
  database: FileDatabase,
  file: Pick<RecipeFile, 'databases' | 'founders' | 'timers'>,
): DatabaseInfo {
  const { id, title, short, label, kind, words, ports, forecast } = database;
  // A failover manager may depend on the quorum of this database in order to promote a replica of another one.
  const failoverManagers = file.databases.map(({ promotedBy }) => promotedBy);
  const dependentManager = failoverManagers.find((manager) => manager?.needs === id);
  const managerTitle = dependentManager?.title;
  const defaultTimeoutMs = file.timers.find(({ name }) => name === forecast?.timeoutName)?.default;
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
      ...(managerTitle === undefined ? {} : { manager: managerTitle }),
      ...(forecast && { forecast: { ...forecast, ...(defaultTimeoutMs !== undefined && { defaultTimeoutMs }) } }),
    },
    ...(ports === null
      ? {}
      : { ports: { peers: ports.peers, ...(ports.clients === null ? {} : { clients: ports.clients }) } }),
  };
}
