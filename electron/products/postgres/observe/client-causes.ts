import { advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { ClientFailure } from '../../../core/observers/client-probe.ts';
import { explainError, adviseUnknownCause, type KnownCause } from '../../../core/recipes/causes.ts';
import type { PostgresClientProfile } from './clients.ts';
import { noSpaceError, adviseOnNoSpaceError } from './low-disk.ts';
import { findClientSetting, type ServerReport } from './report.ts';
import {
  formatAllowRole,
  formatPsqlCommand,
  formatSetAndRestart,
  formatSetAndReload,
  adviseShellCommand,
} from './shell-advice.ts';
import { getServerPort } from '../server-location.ts';

/** The context in which a PostgreSQL server has refused a client. */
export interface RefusalContext {
  readonly clients: PostgresClientProfile;
  /** The report of the server that refused the client. */
  readonly report: ServerReport;
  /** The node with the primary, on which roles and databases are changed. */
  readonly primary: string;
}

/**
 * Returns the advice for the error that a client got from a PostgreSQL server. A cause is recognised by a `pattern` for
 * a message of PostgreSQL 17, or by the `reason` of an error that the client has raised itself. An `advice` function
 * gets the match of its pattern.
 */
export function adviseOnClientError(
  { node, address, quote, error }: ClientFailure,
  { clients, report, primary }: Omit<RefusalContext, 'report'> & { readonly report: ServerReport | null },
  labName: string,
): Advice {
  // A server that locks the observer out has no report.
  const adviseFromReport = (getAdvice: (context: RefusalContext) => Advice | null) =>
    (report === null ? null : getAdvice({ clients, report, primary })) ?? adviseUnknownCause();
  // The clients' role and their database have the same name.
  const { name, passwordFile, recreateAdvice = { fix: `The role or the database ${name} does not exist.` } } = clients;
  const adviseSql = (introduction: string, statement: string) =>
    adviseShellCommand(introduction, primary, formatPsqlCommand(statement));
  const knownCauses: readonly KnownCause[] = [
    { pattern: noSpaceError, advice: ({ input: errorText }) => ({ fix: adviseOnNoSpaceError(node, errorText) }) },
    { pattern: /in a read-only transaction/, advice: () => adviseFromReport(adviseOnReadOnlyError) },
    {
      pattern: /pg_hba\.conf/,
      advice: () => adviseShellCommand(`Allow ${name} in pg_hba.conf`, node, formatAllowRole(name, name)),
    },
    { pattern: /^password authentication failed/, advice: () => adviseFromReport(adviseOnPasswordError) },
    {
      reason: 'no-password',
      advice: () => ({ fix: `Put the password of ${name} into ${passwordFile} on ${quote.node}.` }),
    },
    {
      reason: 'open-password-file',
      advice: () => adviseShellCommand('libpq ignores such a file', quote.node, `chmod 600 ${passwordFile}`),
    },
    {
      pattern: /is not permitted to log in/,
      advice: () => adviseSql('Let the role log in', `ALTER ROLE ${name} LOGIN`),
    },
    {
      pattern: /^too many connections for (role|database)/,
      advice: ([, kind = '']) =>
        adviseSql(
          `End some sessions, or lift the limit of the ${kind}`,
          `ALTER ${kind.toUpperCase()} ${name} CONNECTION LIMIT -1`,
        ),
    },
    {
      pattern: /^remaining connection slots are reserved|too many clients already/,
      advice: () => ({
        fix: `The sessions on ${node} have reached max_connections. End some of those in pg_stat_activity.`,
      }),
    },
    {
      pattern: /^(?:database|role) "\w+" does not exist/,
      // A server says the same about a database that its catalog lists, but whose folder is missing.
      advice: ([text]) =>
        text.startsWith('database') && report?.databases.some((one) => one.name === name) === true
          ? adviseOnLostFiles(labName, node, primary)
          : recreateAdvice,
    },
    {
      pattern: /is not currently accepting connections/,
      advice: () => adviseSql('Open the database', `ALTER DATABASE ${name} ALLOW_CONNECTIONS true`),
    },
    {
      pattern: /^permission denied for database/,
      advice: () => adviseSql('Let the role connect', `GRANT CONNECT ON DATABASE ${name} TO ${name}`),
    },
    {
      pattern: /^permission denied for (schema|table) ([a-z_]\w*)$/,
      advice: ([, kind = '', object = '']) => {
        const grant = `GRANT ${kind === 'schema' ? 'USAGE, CREATE ON SCHEMA' : 'INSERT ON'} ${object} TO ${name}`;
        return adviseShellCommand('Grant the right', primary, `${formatPsqlCommand(grant)} ${name}`);
      },
    },
    {
      pattern: /^Connection refused/,
      advice: () =>
        adviseFromReport((context) =>
          adviseOnListenAddress(
            node,
            { host: address.split(':')[1] ?? '', port: getServerPort(address) },
            context.report,
          ),
        ),
    },
  ];
  return explainError(quote, knownCauses, error.reason);
}

/**
 * Returns the advice for a server that listens on another port or address than clients use. Returns null if it listens
 * there, so that something else refuses the connections.
 */
export function adviseOnListenAddress(
  node: string,
  { host, port: triedPort }: { readonly host: string; readonly port: number },
  { listen: listenAddresses, port }: ServerReport,
): Advice | null {
  if (port !== triedPort)
    return adviseShellCommand(
      `The server listens on port ${port}. Move its clients and standbys there, or set the port back`,
      node,
      `PGPORT=${port} ${formatSetAndRestart(['port', triedPort])}`,
    );
  const addresses = listenAddresses.split(',').map((one) => one.trim());
  if (['*', '0.0.0.0', host, node].some((one) => addresses.includes(one))) return null;
  return adviseShellCommand(
    `listen_addresses is '${listenAddresses}'`,
    node,
    formatSetAndRestart(['listen_addresses', "'*'"]),
  );
}

/**
 * Finds the level at which `default_transaction_read_only` is on (server, database or role), and advises how to turn it
 * off there.
 */
function adviseOnReadOnlyError({ clients: { name }, report, primary }: RefusalContext): Advice {
  const setting = 'default_transaction_read_only';
  // `report.readOnly` is the server's own value. `ALTER ROLE` and `ALTER DATABASE` can override it for the clients.
  const override = findClientSetting(report, setting);
  if (override === undefined)
    return report.readOnly
      ? adviseShellCommand(`${setting} is on`, primary, formatSetAndReload(setting, 'off'))
      : adviseUnknownCause();
  const { alterTarget, scopeInWords } = describeOverrideScope(override, name);
  // The superuser's own session is read-only too if the setting is on for the server or for all roles. It must then
  // first turn the setting off for itself.
  const preamble = report.readOnly || alterTarget === 'ROLE ALL' ? [`SET ${setting} = off`] : [];
  return adviseShellCommand(
    `${setting} is on for ${scopeInWords}`,
    primary,
    formatPsqlCommand(...preamble, `ALTER ${alterTarget} RESET ${setting}`),
  );
}

/**
 * Says what an override of a setting applies to, both as the target of an `ALTER` statement and in words.
 * @param name the name of the clients' role, and of their database
 */
function describeOverrideScope(
  { forRole, forDatabase }: { readonly forRole: boolean; readonly forDatabase: boolean },
  name: string,
): { readonly alterTarget: string; readonly scopeInWords: string } {
  if (forRole && forDatabase)
    return { alterTarget: `ROLE ${name} IN DATABASE ${name}`, scopeInWords: `the role ${name}` };
  if (forRole) return { alterTarget: `ROLE ${name}`, scopeInWords: `the role ${name}` };
  if (forDatabase) return { alterTarget: `DATABASE ${name}`, scopeInWords: `the database ${name}` };
  return { alterTarget: 'ROLE ALL', scopeInWords: 'all roles' };
}

/**
 * Finds out why authentication failed. The server gives a client the same error for a wrong password, an expired one,
 * and a role that does not exist.
 */
function adviseOnPasswordError({ clients, report, primary }: RefusalContext): Advice {
  const { name, passwordFile, printPasswordCommand, recreateAdvice } = clients;
  if (!report.client.exists) return recreateAdvice ?? { fix: `The role ${name} does not exist.` };
  if (report.expired.includes(name))
    return adviseShellCommand(
      `The password of ${name} has expired`,
      primary,
      formatPsqlCommand(`ALTER ROLE ${name} VALID UNTIL 'infinity'`),
    );
  return adviseShellCommand(
    `Put the new password of ${name} into ${passwordFile} on each node, or set the old one again`,
    primary,
    `psql -c "ALTER ROLE ${name} PASSWORD '$(${printPasswordCommand})'"`,
  );
}

const adviseOnLostFiles = (labName: string, node: string, primary: string): Advice =>
  node === primary
    ? {
        fix: `The files of that database are missing on ${node}. Promote a standby that has them, or restore a backup.`,
      }
    : advise(labName, `The files of that database are missing there. Copy everything from ${primary}`, {
        do: 'action',
        action: 'rejoin',
        node,
        settings: { how: 'copy' },
      });
