import type { DatabaseView } from '../../../shared/model/database.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { getNodeAddresses } from '../../core/recipes/lab-objects.ts';
import type { LabSubnets } from '../../engines/subnets.ts';
import type { LabContext, CurrentLabState } from '../../core/recipes/lab.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import { requireSingleActive, type ManualRoleNames } from '../../core/recipes/manual-promotion.ts';
import { postgresDataFolder, postgresUnit, type PostgresNodeAddresses, type PostgresServer } from './commands.ts';
import { readUnitEnabled } from '../../core/recipes/service-autostart.ts';
import { getConfiguredDataFolder, getServerPort, mainConfigFile } from './server-location.ts';

/** Returns the observed PostgreSQL database of a lab. @throws LabError 'source/silent' if the lab was not observed */
export function requirePostgresDatabase({ view }: Pick<CurrentLabState, 'view'>): DatabaseView {
  const database = view?.databases.find(({ protocol }) => protocol === 'postgres-stream');
  if (database !== undefined) return database;
  throw new LabError('source/silent', 'The lab was not observed, so it is unknown which server is the primary.');
}

/** PostgreSQL's names for the roles, for the messages of code that is shared with other primary/standby databases. */
export const postgresManualRoleNames: ManualRoleNames = {
  active: 'primary',
  activePlural: 'primaries',
  follower: 'standby',
  splitRepairAdvice: 'Make one of them a standby first.',
};

/** Returns the node with the only primary. @throws LabError as {@link requireSingleActive} */
export const requirePrimaryNode = (database: DatabaseView): string =>
  requireSingleActive(database, postgresManualRoleNames);

/**
 * Returns the databases that would start as a primary on a stopped node, judged by its files. A server with data starts
 * as a primary, unless it has `standby.signal` or `recovery.signal`, or is a base backup that has not run yet.
 */
export const listDatabasesStartingAsPrimary: NonNullable<Recipe['listDatabasesStartingAsPrimary']> = async (
  readFile,
) => {
  const dataFolder = getConfiguredDataFolder(await readFile(mainConfigFile));
  const [versionFile, ...standbyFiles] = await Promise.all(
    ['PG_VERSION', 'standby.signal', 'recovery.signal', 'backup_label'].map((name) =>
      readFile(`${dataFolder}/${name}`),
    ),
  );
  const hasData = versionFile !== null;
  const hasStandbyFile = standbyFiles.some((content) => content !== null);
  if (!hasData || hasStandbyFile) return [];
  return (await readUnitEnabled(readFile, postgresUnit)) === false ? [] : ['postgres'];
};

/** Returns the name and addresses of a node in a PostgreSQL lab. */
export const getPostgresNodeAddresses = (
  { subnets }: Pick<LabContext, 'subnets'>,
  node: string,
): PostgresNodeAddresses => getNodeAddresses<'mgmt'>(node, subnets as LabSubnets<'mgmt'>);

/** Returns the address at which other nodes reach the server of a node. */
export const getNodeHostAddress = (lab: Pick<LabContext, 'subnets'>, node: string): string =>
  getPostgresNodeAddresses(lab, node).addressByRole.mgmt;

/** Returns the server of a node as it was observed. What was not observed is as Quorate deploys it. */
export function locateServer(lab: Pick<LabContext, 'subnets' | 'view'>, node: string): PostgresServer {
  const database = lab.view?.databases.find(({ protocol }) => protocol === 'postgres-stream');
  const replica = database?.replicas.find((one) => one.node === node);
  return {
    node,
    host: getNodeHostAddress(lab, node),
    port: getServerPort(replica?.address),
    dataFolder: replica?.dataFolder ?? postgresDataFolder,
  };
}

/** Returns the names of the roles or databases that the server has. */
export function listServerObjectNames(view: LabView | null, kind: 'role' | 'database'): readonly string[] {
  return (view?.entities?.entities ?? []).filter((entity) => entity.kind === kind).map(({ name }) => name);
}
