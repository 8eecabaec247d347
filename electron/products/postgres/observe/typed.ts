import type { AdviceWithRemedy } from '../../../../shared/verdict/remedy.ts';

/** Advice that is a shell command on a node. @param lead e.g. `Allow its logins again` */
export const typed = (lead: string, node: string, command: string): AdviceWithRemedy => ({
  fix: `${lead}. On ${node}: \`${command}\``,
  remedies: [{ do: 'type', node, command }],
});

/** A command that runs statements as the superuser. They must not contain double quotes, `$` or backslashes. */
export const psqlLine = (...statements: readonly string[]): string =>
  `psql ${statements.map((statement) => `-c "${statement}"`).join(' ')}`;

/** A command that changes a setting of the server without a restart. */
export const setLine = (name: string, value: string): string =>
  psqlLine(`ALTER SYSTEM SET ${name} = ${value}`, 'SELECT pg_reload_conf()');

/** The same with a restart. */
export const restartLine = (...settings: readonly (readonly [name: string, value: string | number])[]): string =>
  `${psqlLine(...settings.map(([name, value]) => `ALTER SYSTEM SET ${name} = ${value}`))} && systemctl restart postgresql`;

/**
 * A command that lets a role in from the lab's network. The first line of `pg_hba.conf` that matches decides, so it
 * goes to the top.
 */
export const allowLine = (database: string, role: string): string =>
  `sed -i '1i host ${database} ${role} samenet scram-sha-256' /etc/postgresql/17/main/pg_hba.conf && systemctl reload postgresql`;
