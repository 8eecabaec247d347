import type { NodeCommand } from '../../core/steps/step.ts';
import { nodeCommand } from '../../core/recipes/commands.ts';
import { postgresConfigFolder, defaultPostgresPort, type PostgresServer } from '../postgres/commands.ts';
import { getOpenatticHostName } from './hosts.ts';

/** The name of the PostgreSQL role and database that the openATTIC hosts use. */
export const openatticDatabaseName = 'openattic';

/** The file with a host's connection settings for the shared database. */
export const databaseIniFile = '/etc/openattic/database.ini';
const passwordCaptureName = 'database-password';

/**
 * Builds `oaconfig install`, which sets up a host: steps 1 and 4 of openATTIC's guide "Installing a multi-node system".
 */
export const installOpenatticCommand = (node: string): NodeCommand => nodeCommand(node, 'oaconfig', 'install');

/** Step 2 of the guide: captures the database password on the first host. */
export const readOpenatticPasswordCommand = (node: string): NodeCommand => ({
  ...nodeCommand(node, 'sed', '-n', 's/^password *= *//p', databaseIniFile),
  capture: { name: passwordCaptureName, secret: true },
});

/** Formats the line of `database.ini` with the server's port. An empty value stands for the default. */
const formatPortLine = ({ port }: PostgresServer) => `port     =${port === defaultPostgresPort ? '' : ` ${port}`}`;

/** Step 2 of the guide: writes the `database.ini` of an additional host, with the captured password. */
export const writeDatabaseIniCommand = (node: string, primary: PostgresServer): NodeCommand => ({
  ...nodeCommand(node, 'tee', databaseIniFile),
  stdin: [
    '[default]\nengine   = django.db.backends.postgresql_psycopg2\nname     = openattic\nuser     = openattic\npassword = ',
    { captured: passwordCaptureName },
    `\nhost     = ${getOpenatticHostName(primary.node)}\n${formatPortLine(primary)}`,
  ],
});

/**
 * Builds the command that points a host to the database on the node `primary`. On the primary itself it uses localhost,
 * because `pg_hba.conf` may only list the other hosts.
 */
export const pointHostToDatabaseCommand = (node: string, primary: PostgresServer): NodeCommand =>
  nodeCommand(
    node,
    'sed',
    '-i',
    `s/^host *=.*/host     = ${node === primary.node ? 'localhost' : getOpenatticHostName(primary.node)}/; s/^port *=.*/${formatPortLine(primary)}/`,
    databaseIniFile,
  );

/**
 * Builds the commands that edit a PostgreSQL configuration file with `sed` and print the difference. `diff` exits with
 * 1 if the files differ, which is no failure here.
 */
const editConfigFileCommands = (node: string, file: string, expression: string): readonly NodeCommand[] => {
  const path = `${postgresConfigFolder}/${file}`;
  return [
    nodeCommand(node, 'sed', '-i.before', expression, path),
    nodeCommand(node, 'sh', '-c', `diff -U 1 ${path}.before ${path} || test $? -eq 1`),
  ];
};

/** Step 3 of the guide: makes PostgreSQL listen on the host's address. */
export const setListenAddressCommands = (node: string, address: string): readonly NodeCommand[] =>
  editConfigFileCommands(
    node,
    'postgresql.conf',
    `s/^#listen_addresses = 'localhost'/listen_addresses = 'localhost, ${address}'/`,
  );

/**
 * Step 3 of the guide: lets the hosts at these addresses log in. The lines go below `# IPv4 local connections:` in
 * `pg_hba.conf`, or at its end if it lacks that comment.
 */
export const allowHostsCommands = (node: string, addresses: readonly string[]): readonly NodeCommand[] => {
  const lines = addresses.map((address) => `host    openattic       openattic       ${`${address}/32`.padEnd(24)}md5`);
  const addLines = `s|$|\\n${lines.join('\\n')}|`;
  // The hold space notes that the comment was found.
  const expression = `/^# IPv4 local connections:/{h;${addLines}}; \${x;/./{x;b};x;${addLines}}`;
  return editConfigFileCommands(node, 'pg_hba.conf', expression);
};

export const restartPostgresCommand = (node: string): NodeCommand =>
  nodeCommand(node, 'systemctl', 'restart', 'postgresql');

const settingsCapture = { name: 'database-settings', secret: true, hasUnknownFormat: true } as const;

/**
 * Builds the commands that give new hosts the whole `database.ini` of the primary's host, which may have been changed
 * since the deploy.
 */
export const copyDatabaseIniCommands = (nodes: readonly string[], primary: PostgresServer): readonly NodeCommand[] => [
  { ...nodeCommand(primary.node, 'base64', '-w0', databaseIniFile), capture: settingsCapture },
  ...nodes.flatMap((node) => [
    { ...nodeCommand(node, 'sh', '-c', `base64 -d >${databaseIniFile}`), stdin: [{ captured: settingsCapture.name }] },
    pointHostToDatabaseCommand(node, primary),
  ]),
];
