import type { NodeCommand } from '../../core/steps/step.ts';
import { on } from '../../core/recipes/commands.ts';
import { settingsFolder } from '../postgres/commands.ts';
import { hostNameOf } from './hosts.ts';

/** The role and the database of the hosts. */
export const client = 'openattic';

/** Has the login of a host. */
export const databaseIni = '/etc/openattic/database.ini';
const password = 'database-password';

export const install = (node: string): NodeCommand => on(node, 'oaconfig', 'install');

/** Step 2: gets the password from the first host. */
export const readPassword = (node: string): NodeCommand => ({
  ...on(node, 'sed', '-n', 's/^password *= *//p', databaseIni),
  capture: { name: password, secret: true },
});

/** Step 2: the file of another host, as in the documentation. */
export const writeDatabaseIni = (node: string, host: string): NodeCommand => ({
  ...on(node, 'tee', databaseIni),
  stdin: [
    '[default]\nengine   = django.db.backends.postgresql_psycopg2\nname     = openattic\nuser     = openattic\npassword = ',
    { captured: password },
    `\nhost     = ${host}\nport     =`,
  ],
});

/** Lets a host use the database on a node. `pg_hba.conf` may only list the other hosts. */
export const useDatabaseOn = (node: string, primary: string): NodeCommand =>
  on(node, 'sed', '-i', `s/^host .*/host     = ${node === primary ? 'localhost' : hostNameOf(primary)}/`, databaseIni);

/** Edits a file of PostgreSQL's settings, and prints the difference. */
const edit = (node: string, file: string, expression: string): readonly NodeCommand[] => {
  const path = `${settingsFolder}/${file}`;
  return [
    on(node, 'sed', '-i.before', expression, path),
    on(node, 'sh', '-c', `diff -U 1 ${path}.before ${path} || test $? -eq 1`),
  ];
};

/** Step 3: PostgreSQL listens on the host's address. */
export const listenOn = (node: string, address: string): readonly NodeCommand[] =>
  edit(node, 'postgresql.conf', `s/^#listen_addresses = 'localhost'/listen_addresses = 'localhost, ${address}'/`);

/** Step 3: the hosts at these addresses can log in. The lines go below `# IPv4 local connections:`. */
export const allowHosts = (node: string, addresses: readonly string[]): readonly NodeCommand[] => {
  const lines = addresses.map((address) => `host    openattic       openattic       ${`${address}/32`.padEnd(24)}md5`);
  return edit(node, 'pg_hba.conf', `/^# IPv4 local connections:/a ${lines.join('\\n')}`);
};

export const restartPostgres = (node: string): NodeCommand => on(node, 'systemctl', 'restart', 'postgresql');
