import type { ReplicaComparer } from '../../../core/recipes/guard/replica-comparer.ts';
import { tryReadNodeFile } from '../../../core/recipes/losses.ts';
import { isHeldReadOnly, nonexistentSocket } from '../observe/sync/held.ts';
import { ovsdbReplicaComparer } from '../ovsdb-replica-comparer.ts';
import { databaseFile, ovnCentralOptionsFile } from './commands.ts';

/**
 * Compares the replicas of the active-backup recipe, so that guards can warn before data is lost. It compares running
 * servers row by row, and inspects the files of servers that are down.
 * A *held* server is a former active server that is kept from replicating until its rows have been compared. It runs as
 * a backup whose source is `nonexistentSocket`.
 */
export const activeBackupReplicaComparer: ReplicaComparer = {
  ...ovsdbReplicaComparer,
  comparableReplicas: 'servers',
  hasNoUniqueWrites: async (operator, database, replica, primary) => {
    const { node, answers, leads } = replica;
    const hasActiveServer = primary !== undefined;
    const isRoleKnown = answers && leads !== null;
    // A backup only has rows that it received from the active server, unless it is held.
    if (isRoleKnown) return hasActiveServer && !leads && !isHeldReadOnly(replica);
    // The server's role is unknown, so its files decide. It has no unique writes if it was an ordinary backup and there
    // is an active server, or if it has no database file.
    const savedOptions = await tryReadNodeFile(operator, node, ovnCentralOptionsFile);
    const wasOrdinaryBackup =
      leads !== true &&
      savedOptions?.includes(`--db-${database.id}-sync-from-addr=`) === true &&
      !savedOptions.includes(nonexistentSocket);
    if (hasActiveServer && wasOrdinaryBackup) return true;
    return (await tryReadNodeFile(operator, node, databaseFile(database))) === null;
  },
  // Without its file, a server starts with an empty database, and its backups copy that within a second.
  explainEmptyStart: async (operator, database, node) => {
    const text = await tryReadNodeFile(operator, node, databaseFile(database));
    return text === null || text === '' ? `The file of ${database.short} on ${node} is gone` : null;
  },
};
