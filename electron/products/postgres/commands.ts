import type { NodeCommand, CommandArgument } from '../../core/steps/step.ts';
import { nodeCommand } from '../../core/recipes/commands.ts';
import { managementNetwork, type NodeAddresses } from '../../core/recipes/lab-objects.ts';
import { postgresServerLog } from './logs.ts';
import { formatMainCommand } from '../../core/steps/command-line.ts';

/** The lab's only network, which clients and replication share. */
export const postgresNetworks = [managementNetwork] as const;
/** The name and address of a node in a PostgreSQL lab. */
export type PostgresNodeAddresses = NodeAddresses<'mgmt'>;

/**
 * The directory with PostgreSQL's programs. This path and the following ones are Debian's, for the cluster `17/main`.
 */
export const postgresBinFolder = '/usr/lib/postgresql/17/bin';
export const postgresConfigFolder = '/etc/postgresql/17/main';
export const postgresDataFolder = '/var/lib/postgresql/17/main';
/** Returns the folder with the write-ahead log of a data folder. */
export const getWalFolder = (dataFolder: string) => `${dataFolder}/pg_wal`;
export const walFolder = getWalFolder(postgresDataFolder);
/** The port on which Quorate deploys a server. */
export const defaultPostgresPort = 5432;
const logFile = postgresServerLog.path;
export const postgresUnit = 'postgresql@17-main';
export const pidFile = '/var/run/postgresql/17-main.pid';

/** Where the server of a node listens and keeps its data. */
export interface PostgresServer {
  readonly node: string;
  /** The address at which other nodes reach it. */
  readonly host: string;
  readonly port: number;
  readonly dataFolder: string;
}

/** The libpq password file of the user postgres, with the password of the role `replicator`. */
export const replicatorPasswordFile = '/var/lib/postgresql/.pgpass';
/** The libpq password file of root, with the password of the clients' role. */
export const clientPasswordFile = '/root/.pgpass';

/**
 * Builds a command that runs as the user postgres, who owns the data. PostgreSQL's programs refuse to run as root,
 * and in a node of an earlier release, root can neither bypass file permissions nor stop the server.
 */
export const asPostgres = (node: string, ...args: readonly CommandArgument[]): NodeCommand =>
  nodeCommand(node, 'runuser', '-u', 'postgres', '--', ...args);

/**
 * Builds a `pg_ctl` command, for what `systemctl` cannot do. It finds the data directory through Debian's
 * configuration. `pg_ctlcluster` would do the same, but takes two seconds longer to start a server.
 */
const pgCtl = (node: string, subcommand: string, ...options: readonly string[]) =>
  asPostgres(node, `${postgresBinFolder}/pg_ctl`, subcommand, `--pgdata=${postgresConfigFolder}`, ...options);

/**
 * Builds a `systemctl` command for the cluster's own unit. Unlike the group `postgresql`, it fails if the server does.
 * The older images have a small `systemctl` too, which knows this unit and these verbs.
 */
const controlCluster = (node: string, verb: 'start' | 'reload') => nodeCommand(node, 'systemctl', verb, postgresUnit);

export const startPostgresUnitCommand = (node: string) => controlCluster(node, 'start');
/** Builds the command that starts a server. The unit only starts one whose data is in the deployed folder. */
export const startPostgresCommand = ({ node, dataFolder }: PostgresServer) =>
  dataFolder === postgresDataFolder ? startPostgresUnitCommand(node) : startNewPostgresCommand(node);
/** Starts the server of a new node without `systemctl`, whose own start would slow down every deploy. */
export const startNewPostgresCommand = (node: string) => pgCtl(node, 'start', `--log=${logFile}`);
/**
 * Builds a fast shutdown. A primary sends all its WAL to its standbys before it exits. If that takes too long, the
 * command fails, whereas `systemctl stop` would kill the server and succeed.
 */
export const stopPostgresCommand = (node: string) => pgCtl(node, 'stop', '--mode=fast');
/**
 * Builds an immediate restart, which works whether the server is stopped, still stopping, or hanging. Crash recovery
 * restores all commits from the write-ahead log.
 */
export const restartPostgresImmediatelyCommand = (node: string) =>
  pgCtl(node, 'restart', '--mode=immediate', `--log=${logFile}`);
/**
 * Builds the command that kills a server which does not react to `pg_ctl`, with all its sessions. The command waits
 * until these processes have exited.
 */
export const killPostgresCommand = (node: string) =>
  asPostgres(node, 'sh', '-c', 'while pkill -KILL -x postgres; do sleep 0.1; done');
export const reloadPostgresCommand = (node: string) => controlCluster(node, 'reload');
export const promotePostgresCommand = (node: string) => pgCtl(node, 'promote');

/**
 * Builds the `initdb` command. `pg_rewind` needs the checksums, and group access lets root read the files. Syncing is
 * skipped: it takes most of the time on a busy disk, and only a crash of the whole machine could lose unsynced files.
 */
export const initdbCommand = (node: string, folder: string) =>
  asPostgres(
    node,
    `${postgresBinFolder}/initdb`,
    '--data-checksums',
    '--allow-group-access',
    '--encoding=UTF8',
    '--no-sync',
    folder,
  );

/**
 * Builds a command that creates the data directory beside its place, and then renames it. A half-made directory would
 * pass for a server's data, and `initdb` and `pg_basebackup` refuse one that is not empty. A user who types the command
 * gets the plain one.
 * @param build returns the command that fills a folder
 */
export function buildInPartialFolder(build: (folder: string) => NodeCommand): NodeCommand {
  const partialFolder = `${postgresDataFolder}.partial`;
  const plain = build(postgresDataFolder);
  const script = `rm -rf ${partialFolder}; "$@"; mv -T ${partialFolder} ${postgresDataFolder}`;
  const program = build(partialFolder).words.slice(asPostgres(plain.node).words.length);
  return {
    ...asPostgres(plain.node, 'sh', '-ec', script, 'sh', ...program),
    formatMainLine: (values) => formatMainCommand(plain, values),
    byHand: () => plain,
  };
}

/**
 * Builds a `psql` command that runs SQL as the superuser.
 * @param statements the statements, each without its semicolon
 */
export function psqlCommand(node: string, ...statements: readonly string[]): NodeCommand {
  return nodeCommand(node, 'psql', ...statements.flatMap((statement) => ['-c', statement]));
}

/**
 * Builds a `psql` command that runs a query as the superuser and prints only its values: a line for each row, with `|`
 * between the columns.
 */
export const psqlQueryCommand = (node: string, statement: string): NodeCommand =>
  nodeCommand(node, 'psql', '-XAtc', statement);

/**
 * Returns the connection string with which a standby reaches its primary. The password comes from the standby's
 * password file.
 */
export const buildPrimaryConninfo = ({ host, port }: PostgresServer) => `host=${host} port=${port} user=replicator`;

/**
 * Builds the `pg_basebackup` command that copies the primary's data into an empty directory, configured as a standby.
 */
export const baseBackupCommand = (node: string, { host, port }: PostgresServer, folder: string) =>
  asPostgres(
    node,
    ...['pg_basebackup', `--host=${host}`, `--port=${port}`, '--username=replicator', `--pgdata=${folder}`],
    ...['--write-recovery-conf', '--checkpoint=fast', '--no-sync'],
  );

/**
 * Builds the `pg_rewind` command, which discards what this node has written since its timeline diverged from the
 * primary's, and configures the node as a standby. The server must be stopped.
 */
export const rewindCommand = (
  { node, dataFolder }: PostgresServer,
  primary: PostgresServer,
  ...options: readonly string[]
) =>
  asPostgres(
    node,
    ...[
      `${postgresBinFolder}/pg_rewind`,
      `--target-pgdata=${dataFolder}`,
      `--config-file=${postgresConfigFolder}/postgresql.conf`,
    ],
    ...[`--source-server=${buildPrimaryConninfo(primary)} dbname=postgres`, '--write-recovery-conf', ...options],
  );

/** Builds the command that waits until the server of a starting node accepts sessions. */
export const awaitPostgresCommand = (node: string) => nodeCommand(node, 'await-server');

/** The value for `synchronous_standby_names` with which a commit waits until at least one standby has it. */
export const anyStandby = 'ANY 1 (*)';

/**
 * The value of `wal_keep_size`. `pg_rewind` needs the old primary's write-ahead log since the promotion, but by default
 * a restart removes it.
 */
const walKeepSize = '256MB';

/**
 * Builds the command that makes a server retain the write-ahead log that `pg_rewind` needs. New standbys copy this
 * setting.
 */
export const retainWalCommand = (node: string) =>
  psqlCommand(node, `ALTER SYSTEM SET wal_keep_size = '${walKeepSize}'`);

/**
 * Builds the command that writes the replication settings. Every node gets them, so that each can become the primary.
 */
export function writeReplicationSettingsCommand(node: string, isSynchronous: boolean): NodeCommand {
  const lines = [
    "listen_addresses = '*'",
    `cluster_name = '${node}'`,
    `wal_keep_size = ${walKeepSize}`,
    ...(isSynchronous ? [`synchronous_standby_names = '${anyStandby}'`] : []),
  ];
  return { ...nodeCommand(node, 'tee', `${postgresConfigFolder}/conf.d/replication.conf`), stdin: [lines.join('\n')] };
}

/**
 * Builds the command that adds rules to `pg_hba.conf`, so that standbys and clients can connect from the node's own
 * networks and from nowhere else.
 */
export function allowClientsCommand(node: string, clientRole: string): NodeCommand {
  const rules = [
    'host replication replicator samenet scram-sha-256',
    'host postgres replicator samenet scram-sha-256',
    // Clients may use all databases, because a loaded dump can create its own.
    `host all ${clientRole} samenet scram-sha-256`,
  ];
  return { ...nodeCommand(node, 'tee', '-a', `${postgresConfigFolder}/pg_hba.conf`), stdin: [rules.join('\n')] };
}

const captureAsSecret = (captureName: string) => ({ capture: { name: captureName, secret: true } });

/** Builds the command that generates a password and captures it as a secret, which is masked in all output. */
export const generatePasswordCommand = (node: string, captureName: string): NodeCommand => ({
  ...nodeCommand(node, 'openssl', 'rand', '-hex', '16'),
  ...captureAsSecret(captureName),
});

/** The names under which a plan captures the passwords of standbys and of clients. */
export const passwordCaptureNames = { replicator: 'replicator-password', client: 'client-password' } as const;

/**
 * Builds the commands that capture both passwords from the password files of a node. The password is the text after the
 * last colon. A file can also have lines for other roles.
 */
export const capturePasswordsCommands = (node: string, clientRole: string): readonly NodeCommand[] => [
  {
    ...asPostgres(node, 'sed', '-n', buildPasswordSedScript('replicator'), replicatorPasswordFile),
    ...captureAsSecret(passwordCaptureNames.replicator),
  },
  captureClientPasswordCommand(node, clientRole),
];
const buildPasswordSedScript = (role: string) => `/:${role}:/{s/.*://p;q}`;
const captureClientPasswordCommand = (node: string, clientRole: string): NodeCommand => ({
  ...nodeCommand(node, 'sed', '-n', buildPasswordSedScript(clientRole), clientPasswordFile),
  ...captureAsSecret(passwordCaptureNames.client),
});

/** Builds the commands that store both captured passwords on a node, each in a file that only its owner can read. */
export const writePasswordsCommands = (node: string, clientRole: string): readonly NodeCommand[] => [
  {
    ...asPostgres(node, 'sh', '-c', `umask 077; cat >${replicatorPasswordFile}`),
    stdin: ['*:*:*:replicator:', { captured: passwordCaptureNames.replicator }],
  },
  {
    ...nodeCommand(node, 'sh', '-c', `umask 077; cat >${clientPasswordFile}`),
    stdin: [`*:*:*:${clientRole}:`, { captured: passwordCaptureNames.client }],
  },
];

/**
 * Builds the commands that generate the password files that a node lacks. Existing passwords are kept, because clients
 * and standbys use them.
 */
export const ensurePasswordFilesCommands = (node: string, clientRole: string): readonly NodeCommand[] => {
  const createIfMissing = (file: string, role: string) =>
    `umask 077; test -s ${file} || echo "*:*:*:${role}:$(openssl rand -hex 16)" >${file}`;
  return [
    asPostgres(node, 'sh', '-c', createIfMissing(replicatorPasswordFile, 'replicator')),
    nodeCommand(node, 'sh', '-c', createIfMissing(clientPasswordFile, clientRole)),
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
 * Builds the command that creates the replication role and the clients' role in one transaction, each unless it exists.
 * It commits locally, because a synchronous commit would wait for a standby, and no standby can connect before the
 * replication role exists.
 * @param clientRole the name of the clients' role, or null to create only the replication role
 */
export function createRolesCommand(node: string, clientRole: string | null): NodeCommand {
  // psql's `\gset` stores the query's result in the variable `missing`, which `\if` then tests.
  const createIfMissing = (
    role: string,
    options: string,
    passwordCaptureName: string,
    extraSql = '',
  ): readonly CommandArgument[] => [
    `SELECT to_regrole('${role}') IS NULL AS missing \\gset\n\\if :missing\n`,
    `CREATE ROLE ${role} ${options} PASSWORD '`,
    { captured: passwordCaptureName },
    `';\n${extraSql}\\endif\n`,
  ];
  const grant = `GRANT EXECUTE ON FUNCTION ${rewindFunctions.join(', ')} TO replicator;\n`;
  return {
    ...nodeCommand(node, 'psql', '--set=ON_ERROR_STOP=1', '--single-transaction'),
    stdin: [
      'SET LOCAL synchronous_commit = local;\n',
      ...createIfMissing('replicator', 'LOGIN REPLICATION', passwordCaptureNames.replicator, grant),
      // The tests of an application usually create a database of their own.
      ...(clientRole === null ? [] : createIfMissing(clientRole, 'LOGIN CREATEDB', passwordCaptureNames.client)),
    ],
  };
}

/** Builds the command that creates the clients' database, which has the name of their role. */
export const createClientDatabaseCommand = (node: string, clientRole: string) =>
  nodeCommand(node, 'env', 'PGOPTIONS=-c synchronous_commit=local', 'createdb', `--owner=${clientRole}`, clientRole);

/** Like {@link createClientDatabaseCommand}, but does nothing if the database exists. */
export const ensureClientDatabaseCommand = (node: string, clientRole: string): NodeCommand => ({
  ...nodeCommand(node, 'env', 'PGOPTIONS=-c synchronous_commit=local', 'psql', '--set=ON_ERROR_STOP=1'),
  stdin: [
    `SELECT 'CREATE DATABASE ${clientRole} OWNER ${clientRole}' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = '${clientRole}') \\gexec`,
  ],
});
