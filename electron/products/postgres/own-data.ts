import type { Operator } from '../../steps/step.ts';
import { asPostgres } from './commands.ts';
import { canaryTable } from './test-client.ts';

/**
 * Dumps the roles, the list of databases and their contents. The names of databases stay out of the command line, where `pg_dump` would take
 * one with `=` for a connection string. Since PostgreSQL 17.6, each dump has a random key in its lines `\restrict` and `\unrestrict`.
 */
const script = [
  'set -o pipefail',
  `{ pg_dumpall --globals-only && psql -XAt0c 'SELECT datname FROM pg_database WHERE datallowconn ORDER BY 1' |`,
  `xargs -0 -I{} env PGDATABASE={} pg_dump --create --lock-wait-timeout=5s --exclude-table='*.${canaryTable}'; } |`,
  String.raw`grep -av '^\\\(un\)\?restrict ' | sha256sum`,
].join('\n');

/** A digest of everything in the server of a node, apart from the table of the test client. @throws LabError 'command/*' */
export const digestOf = (operator: Operator, node: string): Promise<string> =>
  operator.run(asPostgres(node, 'bash', '-c', script));
