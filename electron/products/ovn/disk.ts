import type { Disk } from '../../core/recipes/disk.ts';

/** Declares the folders in which a node's OVSDB servers store their database files, as the node's `Disk`. */
export const ovsdbDisk = (...folders: readonly string[]): Disk => ({
  parts: [{ folders, user: null, writtenBy: 'ovsdb-server' }],
});
