import { listed, plural } from '../../../shared/text/sentences.ts';
import type { NodeCommand, Operator, Printed } from '../../steps/step.ts';
import { asPostgres } from './commands.ts';

/** The size of the file needs no lock on the table. */
const filled =
  "SELECT current_database() || '.' || oid::regclass FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' AND (pg_stat_file(pg_relation_filepath(oid), true)).size > 0";
/** The limit -2 marks what an interrupted `DROP DATABASE` has left. */
const databases = 'SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY 1';
const script = `psql -XAt0c '${databases}' | xargs -0 -I{} env PGDATABASE={} psql -XAtc "$1"`;

/** Unlogged tables are not replicated, and PostgreSQL empties them after a crash. */
export const unloggedTables = {
  /** Prints a line for each that is not empty. */
  find: (node: string): NodeCommand => asPostgres(node, 'bash', '-o', 'pipefail', '-c', script, 'bash', filled),
  /** A sentence without its full stop. Null if it is certain that there are none. */
  loss(node: string, { exitCode, stdout, stderr }: Printed): string | null {
    const tables = stdout.split('\n').filter((line) => line !== '');
    if (tables.length === 0 && exitCode === 0) return null;
    if (tables.length === 0) {
      const reason = /(?:FATAL|ERROR): +(.*)/.exec(stderr)?.[1] ?? stderr.trim().split('\n')[0];
      return `${node} may have unlogged tables, since a database cannot be searched: ${reason || `exit code ${exitCode}`}`;
    }
    const names = tables.length > 5 ? [...tables.slice(0, 4), `${tables.length - 4} more`] : tables;
    return `${node} has the only copy of the unlogged ${plural(tables.length, 'table', 'tables')} ${listed(names)}`;
  },
  instead: 'Keep such a table with `ALTER TABLE … SET LOGGED`.',
} as const;

/** What a running primary loses with its role, apart from commits. */
export const unloggedLoss = async (operator: Operator, node: string): Promise<string | null> =>
  unloggedTables.loss(node, await operator.attempt(unloggedTables.find(node)));
