import type { AdviceWithRemedy } from '../../../../shared/verdict/remedy.ts';

/**
 * Builds advice whose remedy is a shell command that the user types on a node.
 * @param introduction the sentence before the command, e.g. `Allow its logins again`
 */
export const adviseShellCommand = (introduction: string, node: string, command: string): AdviceWithRemedy => ({
  fix: `${introduction}. On ${node}: \`${command}\``,
  remedies: [{ do: 'type', node, command }],
});

/**
 * Formats a shell command that runs SQL statements as the superuser. The statements must not contain double quotes, `$`
 * or backslashes.
 */
export const formatPsqlCommand = (...statements: readonly string[]): string =>
  `psql ${statements.map((statement) => `-c "${statement}"`).join(' ')}`;

/** Formats a shell command that changes a server setting and reloads the configuration. */
export const formatSetAndReload = (name: string, value: string): string =>
  formatPsqlCommand(`ALTER SYSTEM SET ${name} = ${value}`, 'SELECT pg_reload_conf()');

/** Formats a shell command that changes server settings and restarts the server. */
export const formatSetAndRestart = (
  ...settings: readonly (readonly [name: string, value: string | number])[]
): string =>
  `${formatPsqlCommand(...settings.map(([name, value]) => `ALTER SYSTEM SET ${name} = ${value}`))} && systemctl restart postgresql`;

/**
 * Formats a shell command that lets a role connect from the lab's network. The rule goes to the top of `pg_hba.conf`,
 * because the first matching line decides.
 */
export const formatAllowRole = (database: string, role: string): string =>
  `sed -i '1i host ${database} ${role} samenet scram-sha-256' /etc/postgresql/17/main/pg_hba.conf && systemctl reload postgresql`;
