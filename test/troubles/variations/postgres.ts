import { dataFolder } from '../../../electron/products/postgres/commands.ts';
import { set, sql, whileStopped } from '../../../electron/products/postgres/troubles/scripts.ts';
import { fillSmallDisk } from '../../../electron/core/recipes/troubles/common.ts';
import type { Trouble } from '../../../electron/core/recipes/troubles/trouble.ts';
import { command, linkVariations } from './common.ts';

/**
 * Builds a command that runs SQL in the database `app` without waiting for synchronous standbys, which another trouble
 * may have broken.
 */
const sqlWithLocalCommit = (...statements: readonly string[]) =>
  `${sql('SET synchronous_commit = local', ...statements)} app`;

const synchronousStandbyVariation = (whom: string, names: string) =>
  command(`commits wait for ${whom}`, 'leader', set(`synchronous_standby_names = '${names}'`));

/** The variations for PostgreSQL: configuration changes and faults under which Quorate's verdict must stay true. */
export const postgresVariations: readonly Trouble[] = [
  command('the primary is read-only', 'leader', set('default_transaction_read_only = on')),
  command(
    'clients may not create tables',
    'leader',
    sqlWithLocalCommit('REVOKE CREATE ON SCHEMA public FROM pg_database_owner'),
  ),
  command(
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
  command(
    'commits of the role are local',
    'leader',
    sqlWithLocalCommit('ALTER ROLE app SET synchronous_commit = local'),
  ),
  command(
    'commits of the role wait for replay',
    'leader',
    sqlWithLocalCommit('ALTER ROLE app SET synchronous_commit = remote_apply'),
  ),
  command(
    'the disk with the data of the primary is full',
    'leader',
    `${whileStopped(`mv ${dataFolder}/base /dev/shm/ && ln -s /dev/shm/base ${dataFolder}/`)}\n${fillSmallDisk}`,
  ),
  command('a standby cascades', 'other', set("primary_conninfo = 'host=$follower user=replicator'")),
  command('replay is delayed on a standby', 'other', set("recovery_min_apply_delay = '1h'")),
  ...linkVariations(5432),
];
