import type { Disk } from '../../core/recipes/disk.ts';
import { dataFolder, programs } from './commands.ts';

/** The directories that disk faults affect on a PostgreSQL node: the data directory of Debian's cluster `17/main`. */
export const postgresDisk: Disk = {
  parts: [{ folders: [dataFolder], user: 'postgres', writtenBy: `${programs}/postgres` }],
};
