import type { Copies } from '../../../core/recipes/guard/copies.ts';
import { fileIfReadable } from '../../../core/recipes/losses.ts';
import { isHeld, nowhere } from '../observe/sync/held.ts';
import { ovsdbCopies } from '../ovsdb-copies.ts';
import { databaseFile, optionsFile } from './commands.ts';

/** Compares rows, and reads the files of servers that are down. */
export const activeBackupCopies: Copies = {
  ...ovsdbCopies,
  compares: 'servers',
  hasNothingOwn: async (operator, database, own, primary) => {
    const { node, answers, leads } = own;
    // A backup has nothing that the active server has not given it, unless it is an old active one that waits for its
    // comparison.
    if (answers && leads !== null) return primary !== undefined && !leads && !isHeld(own);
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
