import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { NodeCommand, StepOf } from '../../../core/steps/step.ts';
import {
  describeMissingActiveOrFollowers,
  describeWhyNotFollowing,
  findReplica,
} from '../../../core/recipes/manual-promotion.ts';
import { getActiveBackupRoleNames } from './server-state.ts';
import { ovsdbServerCommand, activeBackupDatabases, type ActiveBackupNode } from './commands.ts';

/**
 * A wait condition: one server of the database is active, and the others among `nodes` have its rows. Returns null if
 * that holds, otherwise what is missing.
 */
export function describeMissingSyncRoles(view: LabView, databaseId: string, nodes: readonly string[]): string | null {
  const database = view.databases.find((one) => one.id === databaseId);
  if (database === undefined) return `${databaseId} is not observed yet`;
  return describeMissingActiveOrFollowers(database, nodes, getActiveBackupRoleNames(database), (node) =>
    describeUnsyncedBackup(database, node),
  );
}

/** Describes why a backup does not have all rows of its source yet, or returns null if it has them. */
export function describeUnsyncedBackup(database: DatabaseView, node: string): string | null {
  // The number of missing rows is null until the observer has compared the backup with its source.
  const missingRowCount = findReplica(database, node)?.sync?.behind;
  const awaitsComparison = missingRowCount === null;
  return (
    describeWhyNotFollowing(database, node) ??
    (awaitsComparison ? 'its rows have not been compared with the source yet' : null)
  );
}

/**
 * Returns null if northd runs on the node with the active Northbound, otherwise a text that says where it is missing.
 */
function describeMissingNorthd(view: LabView): string | null {
  const northbound = view.databases.find(({ id }) => id === 'nb');
  const activeNode = northbound === undefined ? null : getQuorum(northbound).leader;
  const isNorthdRunning = view.nodes.some(({ name, services }) => name === activeNode && services.includes('northd'));
  return isNorthdRunning ? null : `no ovn-northd on ${activeNode ?? 'any node'}`;
}

/** Waits until one server of each database is active, all others have its rows, and northd runs on the active node. */
export function activeBackupHealthStep(labNodes: readonly ActiveBackupNode[]): StepOf<'wait'> {
  const nodes = labNodes.map(({ node }) => node);
  return {
    kind: 'wait',
    id: 'health',
    title: 'Wait until one server is active and the others have its rows',
    timeout: 60_000,
    unmet: (view) =>
      describeMissingSyncRoles(view, 'nb', nodes) ??
      describeMissingSyncRoles(view, 'sb', nodes) ??
      describeMissingNorthd(view),
    exportedCommands: nodes.flatMap(syncStatusCommands),
  };
}

/** Returns the commands that print the replication status of both servers of a node. */
export function syncStatusCommands(node: string): readonly NodeCommand[] {
  return activeBackupDatabases.map((database) => ovsdbServerCommand(node, database, 'sync-status'));
}
