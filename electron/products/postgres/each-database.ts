import type { Operator, Printed } from '../../core/steps/step.ts';
import { asPostgres } from './commands.ts';

/** The limit -2 marks what an interrupted `DROP DATABASE` has left. */
const databases = 'SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY 1';
const script = `psql -XAt0c '${databases}' | xargs -0 -I{} env PGDATABASE={} psql -XAtc "$1"`;

/** Runs a query in all databases of a server. It goes on after one that fails. */
export const inEachDatabase = (operator: Operator, node: string, query: string): Promise<Printed> =>
  operator.attempt(asPostgres(node, 'bash', '-o', 'pipefail', '-c', script, 'bash', query));
