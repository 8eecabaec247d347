import type { NodeFiles } from '../../core/recipes/node-files.ts';
import { clientPasswordFile } from './commands.ts';

/**
 * The configuration of a PostgreSQL node outside `/etc` and the data directory: the password files of the clients and
 * of replication.
 */
export const postgresFiles: NodeFiles = { configuration: [clientPasswordFile, '/var/lib/postgresql/.pgpass'] };
