import type { DiskSpec } from '../../core/recipes/disk.ts';
import { postgresDataFolder, postgresBinFolder } from './commands.ts';

/** The directories that disk faults affect on a PostgreSQL node: the data directory of Debian's cluster `17/main`. */
export const postgresDisk: DiskSpec = {
  parts: [{ folders: [postgresDataFolder], user: 'postgres', writtenBy: `${postgresBinFolder}/postgres` }],
};
