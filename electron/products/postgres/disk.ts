import type { Disk } from '../../core/recipes/disk.ts';
import { dataFolder, programs } from './commands.ts';

/** The disk of a node with Debian's cluster `17/main`. */
export const postgresDisk: Disk = {
  parts: [{ folders: [dataFolder], user: 'postgres', writtenBy: `${programs}/postgres` }],
};
