import type { ReplicaComparer } from '../../../core/recipes/guard/replica-comparer.ts';
import { tryReadNodeFile } from '../../../core/recipes/losses.ts';
import { isHeldReadOnly, nonexistentSocket } from '../observe/sync/held.ts';
import { ovsdbReplicaComparer } from '../ovsdb-replica-comparer.ts';
import { databaseFile, ovnCentralOptionsFile } from './commands.ts';

/**
 * Compares the replicas of the active-backup recipe, so that guards can warn before data is lost. It compares running
 * servers row by row, and inspects the files of servers that are down. In `hasNoUniqueWrites`, `primary` is the
 * database's active server, and is undefined if there is none.
 */
export const activeBackupReplicaComparer: ReplicaComparer = {
  ...ovsdbReplicaComparer,
  scope: 'servers',
  hasNoUniqueWrites: async (operator, database, replica, primary) => {
    const { node, answers, leads } = replica;
    const isRoleKnown = answers && leads !== null;
    // A backup only has rows that it received from the active server. The exception is a former active server that is
    // held, i.e. kept from replicating until its rows have been compared.
    if (isRoleKnown) return primary !== undefined && !leads && !isHeldReadOnly(replica);
    // The server's role is unknown, so its files decide. It has no unique writes if it was a backup that is not held
    // (a held server names `nonexistentSocket` as its source), or if it has no database file.
    const options = await tryReadNodeFile(operator, node, ovnCentralOptionsFile);
    const wasBackup =
      leads !== true &&
      options?.includes(`--db-${database.id}-sync-from-addr=`) === true &&
      !options.includes(nonexistentSocket);
    if (primary !== undefined && wasBackup) return true;
    return (await tryReadNodeFile(operator, node, databaseFile(database))) === null;
  },
  // Without its file, a server starts with an empty database, and its backups copy that within a second.
  explainEmptyStart: async (operator, database, node) => {
    const text = await tryReadNodeFile(operator, node, databaseFile(database));
    return text === null || text === '' ? `The file of ${database.short} on ${node} is gone` : null;
  },
};
