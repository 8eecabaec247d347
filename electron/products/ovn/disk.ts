import type { DiskSpec } from '../../core/recipes/disk.ts';

/** Declares the folders in which a node's OVSDB servers store their database files, as the node's `DiskSpec`. */
export const ovsdbDisk = (...folders: readonly string[]): DiskSpec => ({
  parts: [{ folders, user: null, writtenBy: 'ovsdb-server' }],
});
