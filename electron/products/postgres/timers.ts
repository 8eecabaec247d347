import { parseTimerMs, type ProductTimer } from '../../core/recipes/timers.ts';
import { psqlQueryCommand } from './commands.ts';

/** The column `boot_val` of `pg_settings` in PostgreSQL 17. */
const defaultMsByName = { wal_sender_timeout: 60_000, wal_receiver_timeout: 60_000, wal_retrieve_retry_interval: 5000 };

/** Lists the timers by which servers notice a lost connection, and connect again. A deploy changes none of them. */
export const listPostgresTimers = (): readonly ProductTimer[] =>
  Object.entries(defaultMsByName).map(([name, defaultMs]) => ({
    name,
    defaultMs,
    scope: 'each node',
    restoreCommand: `psql -c 'ALTER SYSTEM SET ${name} = ${defaultMs}' -c 'SELECT pg_reload_conf()'`,
    read: async ({ operator, node }) =>
      parseTimerMs(
        await operator.run(psqlQueryCommand(node, `SELECT setting FROM pg_settings WHERE name = '${name}'`)),
      ),
  }));
