import type { Operator, NodeCommandResult } from '../../core/steps/step.ts';
import { asPostgres } from './commands.ts';

/**
 * Lists the databases that accept connections. A connection limit of -2 marks the remains of an interrupted
 * `DROP DATABASE`.
 */
const listDatabasesQuery = 'SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY 1';
const script = `psql -XAt0c '${listDatabasesQuery}' | xargs -0 -I{} env PGDATABASE={} psql -XAtc "$1"`;

/** Runs a query in every database of the server on a node, and continues after a database in which it fails. */
export const queryEachDatabase = (operator: Operator, node: string, query: string): Promise<NodeCommandResult> =>
  operator.attempt(asPostgres(node, 'bash', '-o', 'pipefail', '-c', script, 'bash', query));
