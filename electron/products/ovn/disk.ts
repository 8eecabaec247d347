import type { Disk } from '../../core/recipes/disk.ts';

/** The disk of a node whose OVSDB servers have their files in these folders. */
export const ovsdbDisk = (...folders: readonly string[]): Disk => ({
  parts: [{ folders, user: null, writtenBy: 'ovsdb-server' }],
});
