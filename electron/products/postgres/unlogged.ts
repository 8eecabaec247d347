import { listed, plural } from '../../../shared/text/sentences.ts';
import type { NodeCommand } from '../../steps/step.ts';
import { asPostgres } from './commands.ts';

/** The size of the file needs no lock on the table. */
const filled =
  "SELECT current_database() || '.' || oid::regclass FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' AND (pg_stat_file(pg_relation_filepath(oid), true)).size > 0";
const script = `psql -XAt0c 'SELECT datname FROM pg_database WHERE datallowconn ORDER BY 1' | xargs -0 -I{} env PGDATABASE={} psql -XAtc "$1"`;

/** Unlogged tables are not replicated, and PostgreSQL empties them after a crash. */
export const unloggedTables = {
  /** Prints a line for each that is not empty. */
  find: (node: string): NodeCommand => asPostgres(node, 'sh', '-c', script, 'sh', filled),
  /** A sentence without its full stop. Null if nothing was printed. */
  loss(node: string, printed: string): string | null {
    const tables = printed.split('\n').filter((line) => line !== '');
    if (tables.length === 0) return null;
    const names = tables.length > 5 ? [...tables.slice(0, 4), `${tables.length - 4} more`] : tables;
    return `${node} has the only copy of the unlogged ${plural(tables.length, 'table', 'tables')} ${listed(names)}`;
  },
  instead: 'Keep such a table with `ALTER TABLE … SET LOGGED`.',
} as const;
