import { postgresDataFolder } from '../../../electron/products/postgres/commands.ts';
import { alterSystemScript, sqlScript, whileStopped } from '../../../electron/products/postgres/troubles/scripts.ts';
import { fillSmallDiskScript } from '../../../electron/core/recipes/troubles/common.ts';
import type { Trouble } from '../../../electron/core/recipes/troubles/trouble.ts';
import { commandVariation, linkVariations } from './common.ts';

/**
 * Builds a command that runs SQL in the database `app` without waiting for synchronous standbys, which another trouble
 * may have broken.
 */
const sqlWithLocalCommit = (...statements: readonly string[]) =>
  `${sqlScript('SET synchronous_commit = local', ...statements)} app`;

const synchronousStandbyVariation = (whom: string, names: string) =>
  commandVariation(`commits wait for ${whom}`, 'leader', alterSystemScript(`synchronous_standby_names = '${names}'`));

/** The variations for PostgreSQL: configuration changes and faults under which Quorate's verdict must stay true. */
export const postgresVariations: readonly Trouble[] = [
  commandVariation('the primary is read-only', 'leader', alterSystemScript('default_transaction_read_only = on')),
  commandVariation(
    'clients may not create tables',
    'leader',
    sqlWithLocalCommit('REVOKE CREATE ON SCHEMA public FROM pg_database_owner'),
  ),
  commandVariation(
    'the password of standbys has changed',
    'leader',
    sqlWithLocalCommit(
      "ALTER ROLE replicator PASSWORD 'other'",
      'SELECT pg_terminate_backend(pid) FROM pg_stat_replication',
    ),
  ),
  synchronousStandbyVariation('any standby', 'ANY 1 (*)'),
  synchronousStandbyVariation('both standbys', 'ANY 2 (*)'),
  synchronousStandbyVariation('one standby by its name', '\\"$other\\"'),
  synchronousStandbyVariation('the first of two standbys', 'FIRST 1 (*)'),
  commandVariation(
    'commits of the role are local',
    'leader',
    sqlWithLocalCommit('ALTER ROLE app SET synchronous_commit = local'),
  ),
  commandVariation(
    'commits of the role wait for replay',
    'leader',
    sqlWithLocalCommit('ALTER ROLE app SET synchronous_commit = remote_apply'),
  ),
  commandVariation(
    'the disk with the data of the primary is full',
    'leader',
    `${whileStopped(`mv ${postgresDataFolder}/base /dev/shm/ && ln -s /dev/shm/base ${postgresDataFolder}/`)}\n${fillSmallDiskScript}`,
  ),
  commandVariation(
    'a standby cascades',
    'other',
    alterSystemScript("primary_conninfo = 'host=$follower user=replicator'"),
  ),
  commandVariation('replay is delayed on a standby', 'other', alterSystemScript("recovery_min_apply_delay = '1h'")),
  ...linkVariations(5432),
];
