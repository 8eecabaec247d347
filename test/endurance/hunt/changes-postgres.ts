import { dataFolder, pidFile, settingsFolder } from '../../../electron/products/postgres/commands.ts';
import type { Change, ChangedLab, ChangeList } from './change.ts';
import { linkChanges } from './link-changes.ts';
import { fillLogDisk } from '../../../electron/products/postgres/troubles.ts';

type Where = (lab: ChangedLab) => string;
const primary: Where = ({ leader }) => leader;
const standby: Where = ({ followers: [, last] }) => last;

const change = (title: string, where: Where, line: (lab: ChangedLab) => string): Change => ({
  title,
  apply: (lab) => lab.sh(where(lab), line(lab)),
});

/** Root in these nodes may neither move the data nor send signals to the server. */
const asPostgres = (line: string) => `runuser -u postgres -- sh -c '${line}'`;
/** Does not wait for standbys, which another change may have broken. */
const sql = (statement: string) => `psql app -v ON_ERROR_STOP=1 -c 'SET synchronous_commit = local' -c "${statement}"`;
const set = (setting: string) =>
  `psql -v ON_ERROR_STOP=1 -c "ALTER SYSTEM SET ${setting}" -c 'SELECT pg_reload_conf()'`;
const restart = 'systemctl restart postgresql';
const hba = (expression: string) =>
  `sed -i '${expression}' ${settingsFolder}/pg_hba.conf && systemctl reload postgresql`;
const reconnect = "psql -c 'SELECT pg_terminate_backend(pid) FROM pg_stat_replication'";

/** `/dev/shm` of a node has 64 MiB. */
const fill = (folder: string) =>
  `systemctl stop postgresql && ${asPostgres(`mv ${folder} /dev/shm/moved && ln -s /dev/shm/moved ${folder}`)} && systemctl start postgresql && ! head -c 70M /dev/zero >/dev/shm/fill`;

/** What operators do to a primary and its standbys. */
export const postgresChanges: readonly Change[] = [
  change('the primary is read-only', primary, () => set('default_transaction_read_only = on')),
  change('the role is read-only', primary, () => sql('ALTER ROLE app SET default_transaction_read_only = on')),
  change('the password of clients has expired', primary, () => sql("ALTER ROLE app VALID UNTIL '2020-01-01'")),
  change('clients may not create tables', primary, () => sql('REVOKE CREATE ON SCHEMA public FROM pg_database_owner')),
  change('pg_hba.conf rejects clients', primary, () => hba('1i host app app all reject')),
  change('pg_hba.conf requires TLS', primary, () => hba('s/^host all app/hostssl all app/')),
  change(
    'the primary only listens on localhost',
    primary,
    () => `${set("listen_addresses = 'localhost'")} && ${restart}`,
  ),
  change('the primary has a higher max_connections', primary, () => `${set('max_connections = 200')} && ${restart}`),
  change(
    'the password of standbys has changed',
    primary,
    () => `${sql("ALTER ROLE replicator PASSWORD 'other'")} && ${reconnect}`,
  ),
  change('commits wait for any standby', primary, () => set("synchronous_standby_names = 'ANY 1 (*)'")),
  change('commits wait for both standbys', primary, () => set("synchronous_standby_names = 'ANY 2 (*)'")),
  change('commits wait for one standby by its name', primary, (lab) =>
    set(`synchronous_standby_names = '\\"${standby(lab)}\\"'`),
  ),
  change('commits wait for the first of two standbys', primary, () => set("synchronous_standby_names = 'FIRST 1 (*)'")),
  change('commits wait for a standby that does not exist', primary, () => set("synchronous_standby_names = 'typo'")),
  change('commits of the role are local', primary, () => sql('ALTER ROLE app SET synchronous_commit = local')),
  change('commits of the role wait for replay', primary, () =>
    sql('ALTER ROLE app SET synchronous_commit = remote_apply'),
  ),
  change('the disk with the data of the primary is full', primary, () => fill(`${dataFolder}/base`)),
  change('the disk with the log of a standby is full', standby, () => fillLogDisk),
  change('a standby cascades', standby, ({ followers: [first] }) =>
    set(`primary_conninfo = 'host=${first} user=replicator'`),
  ),
  change('a standby asks for a slot that does not exist', standby, () => set("primary_slot_name = 'missing'")),
  change('replay is paused on a standby', standby, () => "psql -c 'SELECT pg_wal_replay_pause()'"),
  change('replay is delayed on a standby', standby, () => set("recovery_min_apply_delay = '1h'")),
  change('the server of a standby is stopped', standby, () => 'systemctl stop postgresql'),
  change('the server of the primary was killed', primary, () => asPostgres(`pkill -KILL -F ${pidFile}`)),
];

/** Labs with asynchronous and with synchronous replication. */
export const lists: readonly ChangeList[] = [
  {
    name: 'postgres',
    recipe: 'postgres',
    settings: {},
    database: 'postgres',
    changes: [...postgresChanges, ...linkChanges(5432)],
  },
  {
    name: 'postgres-synchronous',
    recipe: 'postgres',
    settings: { synchronous: true },
    database: 'postgres',
    changes: [...postgresChanges, ...linkChanges(5432)],
  },
];
