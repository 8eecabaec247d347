import type { Copies } from '../../../core/recipes/guard/copies.ts';
import { fileIfReadable } from '../../../core/recipes/losses.ts';
import { isHeld, nowhere } from '../observe/sync/held.ts';
import { ovsdbCopies } from '../ovsdb-copies.ts';
import { databaseFile, optionsFile } from './commands.ts';

/**
 * Compares the replicas of the active-backup recipe, so that guards can warn before data is lost. It compares running
 * servers row by row, and inspects the files of servers that are down.
 */
export const activeBackupCopies: Copies = {
  ...ovsdbCopies,
  compares: 'servers',
  hasNothingOwn: async (operator, database, replica, primary) => {
    const { node, answers, leads } = replica;
    // A backup only has rows that it received from the active server. The exception is a former active server that is
    // held, i.e. kept from replicating until its rows have been compared.
    if (answers && leads !== null) return primary !== undefined && !leads && !isHeld(replica);
    const options = await fileIfReadable(operator, node, optionsFile);
    const wasBackup =
      leads !== true && options?.includes(`--db-${database.id}-sync-from-addr=`) === true && !options.includes(nowhere);
    return (
      (primary !== undefined && wasBackup) || (await fileIfReadable(operator, node, databaseFile(database))) === null
    );
  },
  // Without its file, a server starts with an empty database, and its backups copy that within a second.
  startsEmpty: async (operator, database, node) => {
    const text = await fileIfReadable(operator, node, databaseFile(database));
    return text === null || text === '' ? `The file of ${database.short} on ${node} is gone` : null;
  },
};
