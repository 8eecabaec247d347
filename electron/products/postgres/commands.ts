import type { NodeCommand, Word } from '../../core/steps/step.ts';
import { on } from '../../core/recipes/commands.ts';
import type { NodeAddresses } from '../../core/recipes/lab-objects.ts';
import { serverLog } from './logs.ts';

/** Clients and replication use the same network. */
export const networks = [{ role: 'mgmt', title: 'Management', internal: false }] as const;
export type Server = NodeAddresses<'mgmt'>;

/** Debian's folders of the cluster `17/main`. */
export const programs = '/usr/lib/postgresql/17/bin';
export const settingsFolder = '/etc/postgresql/17/main';
export const dataFolder = '/var/lib/postgresql/17/main';
export const walFolder = `${dataFolder}/pg_wal`;
const logFile = serverLog.path;
export const pidFile = '/var/run/postgresql/17-main.pid';

/** Passwords for libpq: of the role `replicator` for the user postgres, and of the clients' role for root. */
const passwordFile = '/var/lib/postgresql/.pgpass';
export const clientPasswordFile = '/root/.pgpass';

/**
 * A command as the user who owns the data. Without CAP_DAC_OVERRIDE and CAP_KILL, root can neither read it nor stop the
 * server.
 */
export const asPostgres = (node: string, ...words: readonly Word[]): NodeCommand =>
  on(node, 'runuser', '-u', 'postgres', '--', ...words);

/**
 * `pg_ctl` finds the data through Debian's settings. `pg_ctlcluster` does the same, but its start takes two seconds
 * longer.
 */
const pgCtl = (node: string, verb: string, ...rest: readonly string[]) =>
  asPostgres(node, `${programs}/pg_ctl`, verb, `--pgdata=${settingsFolder}`, ...rest);

export const startServer = (node: string) => pgCtl(node, 'start', `--log=${logFile}`);
/** A primary that is stopped like this first sends everything to its standbys. */
export const stopServer = (node: string) => pgCtl(node, 'stop', '--mode=fast');
/**
 * Brings a server back in any state: stopped, still stopping, or hanging. It recovers all commits from its write-ahead
 * log.
 */
export const restartServer = (node: string) => pgCtl(node, 'restart', '--mode=immediate', `--log=${logFile}`);
/** Ends a server that does not react to `pg_ctl`, with all its sessions, and returns when they are gone. */
export const killServer = (node: string) =>
  asPostgres(node, 'sh', '-c', 'while pkill -KILL -x postgres; do sleep 0.1; done');
export const reloadServer = (node: string) => pgCtl(node, 'reload');
export const promoteServer = (node: string) => pgCtl(node, 'promote');

/**
 * Creates an empty database cluster. `pg_rewind` needs the checksums, and root reads the files through its group. Only
 * a crash of the whole machine could lose what is not synced yet, and on a busy disk syncing takes most of the time.
 */
export const initialise = (node: string) =>
  asPostgres(
    node,
    `${programs}/initdb`,
    '--data-checksums',
    '--allow-group-access',
    '--encoding=UTF8',
    '--no-sync',
    dataFolder,
  );

/** Runs SQL as the superuser. @param statements each without its semicolon */
export function sql(node: string, ...statements: readonly string[]): NodeCommand {
  return on(node, 'psql', ...statements.flatMap((statement) => ['-c', statement]));
}

/** Runs a query as the superuser, for its values only: a line for each row, with `|` between the columns. */
export const query = (node: string, statement: string): NodeCommand => on(node, 'psql', '-XAtc', statement);

/** How a standby finds its primary. It reads the password from its own file. */
export const connectionTo = (host: string) => `host=${host} port=5432 user=replicator`;

/** Copies the primary's data into an empty folder of a node, as a standby. */
export const copyFrom = (node: string, host: string, folder = dataFolder) =>
  asPostgres(
    node,
    ...['pg_basebackup', `--host=${host}`, '--username=replicator', `--pgdata=${folder}`],
    ...['--write-recovery-conf', '--checkpoint=fast', '--no-sync'],
  );

/**
 * Removes what only this node has since its history separated from the primary's, and makes it a standby. The server
 * must be stopped.
 */
export const rewindTo = (node: string, host: string, ...options: readonly string[]) =>
  asPostgres(
    node,
    ...[`${programs}/pg_rewind`, `--target-pgdata=${dataFolder}`, `--config-file=${settingsFolder}/postgresql.conf`],
    ...[`--source-server=${connectionTo(host)} dbname=postgres`, '--write-recovery-conf', ...options],
  );

/** Lets a running standby follow another primary. */
export const follow = (node: string, host: string) =>
  sql(node, `ALTER SYSTEM SET primary_conninfo = '${connectionTo(host)}'`, 'SELECT pg_reload_conf()');

/** Waits until the server of a starting node accepts sessions. */
export const awaitServer = (node: string) => on(node, 'await-server');

/** The value for `synchronous_standby_names` with which a commit waits until any standby has it. */
export const anyStandby = 'ANY 1 (*)';

/**
 * `pg_rewind` needs the old primary's write-ahead log since the other one was promoted, but by default a restart
 * removes it.
 */
const walKept = '256MB';

/** Keeps the write-ahead log that `pg_rewind` needs. New standbys copy this setting. */
export const keepLogs = (node: string) => sql(node, `ALTER SYSTEM SET wal_keep_size = '${walKept}'`);

/** Settings that are the same on every node, so that each can be the primary. */
export function writeSettings(node: string, synchronous: boolean): NodeCommand {
  const lines = [
    "listen_addresses = '*'",
    `cluster_name = '${node}'`,
    `wal_keep_size = ${walKept}`,
    ...(synchronous ? [`synchronous_standby_names = '${anyStandby}'`] : []),
  ];
  return { ...on(node, 'tee', `${settingsFolder}/conf.d/replication.conf`), stdin: [lines.join('\n')] };
}

/** Lets standbys and clients connect from the networks of the node, and from nowhere else. */
export function allowClients(node: string, client: string): NodeCommand {
  const rules = [
    'host replication replicator samenet scram-sha-256',
    'host postgres replicator samenet scram-sha-256',
    // A loaded file can bring databases of its own.
    `host all ${client} samenet scram-sha-256`,
  ];
  return { ...on(node, 'tee', '-a', `${settingsFolder}/pg_hba.conf`), stdin: [rules.join('\n')] };
}

const secret = (name: string) => ({ capture: { name, secret: true } });

/** Makes a password, which is masked everywhere. */
export const newPassword = (node: string, name: string): NodeCommand => ({
  ...on(node, 'openssl', 'rand', '-hex', '16'),
  ...secret(name),
});

/** The names of captured passwords: of standbys, and of clients. */
export const passwords = { replicator: 'replicator-password', client: 'client-password' } as const;

/** Reads the passwords that a node has. */
export const knownPasswords = (node: string): readonly NodeCommand[] => [
  { ...asPostgres(node, 'sed', 's/.*://', passwordFile), ...secret(passwords.replicator) },
  knownClientPassword(node),
];
const knownClientPassword = (node: string): NodeCommand => ({
  ...on(node, 'sed', 's/.*://', clientPasswordFile),
  ...secret(passwords.client),
});

/** Stores both passwords on a node, where only their users can read them. */
export const writePasswords = (node: string, client: string): readonly NodeCommand[] => [
  {
    ...asPostgres(node, 'sh', '-c', `umask 077; cat >${passwordFile}`),
    stdin: ['*:*:*:replicator:', { captured: passwords.replicator }],
  },
  {
    ...on(node, 'sh', '-c', `umask 077; cat >${clientPasswordFile}`),
    stdin: [`*:*:*:${client}:`, { captured: passwords.client }],
  },
];

/**
 * Gives a node the passwords that it does not have yet. Those that it has stay, because clients and standbys use them.
 */
export const completePasswords = (node: string, client: string): readonly NodeCommand[] => {
  const unlessThere = (file: string, role: string) =>
    `umask 077; test -s ${file} || echo "*:*:*:${role}:$(openssl rand -hex 16)" >${file}`;
  return [
    asPostgres(node, 'sh', '-c', unlessThere(passwordFile, 'replicator')),
    on(node, 'sh', '-c', unlessThere(clientPasswordFile, client)),
  ];
};

/** Functions that `pg_rewind` calls (PostgreSQL 17 documentation, pg_rewind, notes). */
const rewindFunctions = [
  'pg_ls_dir(text, boolean, boolean)',
  'pg_stat_file(text, boolean)',
  'pg_read_binary_file(text)',
  'pg_read_binary_file(text, bigint, bigint, boolean)',
];

/**
 * Creates the role for standbys and the role of clients in one transaction, each unless it exists. With synchronous
 * replication it would wait for a standby, which needs these roles first.
 */
export function createRoles(node: string, client: string | null): NodeCommand {
  const unlessThere = (role: string, options: string, password: string, more = ''): readonly Word[] => [
    `SELECT to_regrole('${role}') IS NULL AS missing \\gset\n\\if :missing\n`,
    `CREATE ROLE ${role} ${options} PASSWORD '`,
    { captured: password },
    `';\n${more}\\endif\n`,
  ];
  const grant = `GRANT EXECUTE ON FUNCTION ${rewindFunctions.join(', ')} TO replicator;\n`;
  return {
    ...on(node, 'psql', '--set=ON_ERROR_STOP=1', '--single-transaction'),
    stdin: [
      'SET LOCAL synchronous_commit = local;\n',
      ...unlessThere('replicator', 'LOGIN REPLICATION', passwords.replicator, grant),
      ...(client === null ? [] : unlessThere(client, 'LOGIN', passwords.client)),
    ],
  };
}

/** Creates the clients' database, with the name of their role. */
export const createDatabase = (node: string, client: string) =>
  on(node, 'env', 'PGOPTIONS=-c synchronous_commit=local', 'createdb', `--owner=${client}`, client);

/** The same, unless it exists. */
export const completeDatabase = (node: string, client: string): NodeCommand => ({
  ...on(node, 'env', 'PGOPTIONS=-c synchronous_commit=local', 'psql', '--set=ON_ERROR_STOP=1'),
  stdin: [
    `SELECT 'CREATE DATABASE ${client} OWNER ${client}' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = '${client}') \\gexec`,
  ],
});
