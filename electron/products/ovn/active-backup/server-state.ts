import type { DatabaseView } from '../../../../shared/model/database.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { LabSubnets } from '../../../engines/subnets.ts';
import type { CurrentLabState } from '../../../core/recipes/lab.ts';
import type { Recipe } from '../../../core/recipes/recipe.ts';
import { getNodeAddresses } from '../../../core/recipes/lab-objects.ts';
import {
  requireSingleActive,
  findReplica,
  respondsWithRole,
  type ManualRoleNames,
} from '../../../core/recipes/manual-promotion.ts';
import { activeBackupDatabases, ovnCentralOptionsFile, type OvnDatabase, type ActiveBackupNode } from './commands.ts';
import { readUnitEnabled } from '../../../core/recipes/service-autostart.ts';
import { ovnServices } from '../services.ts';
import { getServerAccess } from './server-ports.ts';

/**
 * Returns the lab's observed state, which plans need to know the servers' roles.
 * @throws LabError 'source/silent' if the lab was not observed
 */
export function requireActiveBackupView({ view }: CurrentLabState): LabView {
  if (view !== null) return view;
  throw new LabError('source/silent', 'The lab was not observed, so it is unknown which server is active.');
}

/** Finds the observed state of one of OVN's databases. */
export const findOvnDatabaseView = (view: LabView | null, { id }: OvnDatabase): DatabaseView | undefined =>
  view?.databases.find((database) => database.id === id);

/** Lists the nodes whose server reports that it is active for a database. There are several in a split brain. */
export function listActiveNodes(view: LabView | null, database: OvnDatabase): readonly string[] {
  const databaseView = findOvnDatabaseView(view, database);
  return databaseView === undefined ? [] : getQuorum(databaseView).leaders;
}

/**
 * Returns the phrases for the roles of an active-backup database. They are inserted into error messages that several
 * recipes share.
 */
export const getActiveBackupRoleNames = ({ short: databaseName }: { readonly short: string }): ManualRoleNames => ({
  active: `active server of ${databaseName}`,
  activePlural: `active for ${databaseName}`,
  follower: 'backup',
  splitRepairAdvice: 'Repair the split first.',
});

/**
 * Returns the node on which a database is active.
 * @throws LabError unless exactly one node is active
 */
export const getActiveNode = (view: LabView, database: OvnDatabase): string =>
  requireSingleActive(findOvnDatabaseView(view, database), getActiveBackupRoleNames(database));

/**
 * Lists the ids of the databases that would start as active on a node, judging by its saved `ovn-ctl` options. A server
 * starts if its unit is enabled, or with an older image if the node has saved options. It starts as active unless those
 * options give it an address to sync from.
 */
export const listDatabasesStartingActive: NonNullable<Recipe['listDatabasesStartingAsPrimary']> = async (readFile) => {
  // The last assignment wins, e.g. `OVN_CTL_OPTS="--db-nb-sync-from-addr=172.28.31.11"`.
  const assignmentPattern = /^OVN_CTL_OPTS=["']?([^"']*)/gm;
  const fileText = (await readFile(ovnCentralOptionsFile)) ?? '';
  const options = [...fileText.matchAll(assignmentPattern)].at(-1)?.[1] ?? '';
  const ids = activeBackupDatabases.map(({ id }) => id).filter((id) => !options.includes(`--db-${id}-sync-from-addr=`));
  const areEnabled = await Promise.all(ids.map((id) => readUnitEnabled(readFile, ovnServices[id].unit)));
  return ids.filter((_id, index) => areEnabled[index] ?? options.trim() !== '');
};

/** Lists the names of the lab's running nodes, sorted. */
export function listRunningNodeNames({ resources }: CurrentLabState): readonly string[] {
  return resources.nodes
    .filter(({ state }) => state === 'running')
    .map(({ node }) => node)
    .toSorted();
}

/** Whether both servers of a node respond, and the node is not cut off from the others. */
export function isNodeReachable(view: LabView, node: string): boolean {
  return activeBackupDatabases.every((database) => {
    const databaseView = findOvnDatabaseView(view, database);
    return respondsWithRole(databaseView, node) && findReplica(databaseView, node)?.cut !== true;
  });
}

/** Returns the addresses of the named nodes. */
export const getActiveBackupNodes = (
  nodes: readonly string[],
  subnets: LabSubnets,
  view: LabView | null = null,
): readonly ActiveBackupNode[] =>
  nodes.map((node) => ({
    ...getNodeAddresses<'mgmt'>(node, { mgmt: '', ...subnets }),
    ...(view === null ? {} : getServerAccess(view, node)),
  }));
