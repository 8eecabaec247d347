import { ifReadable } from '../../core/recipes/losses.ts';
import type { Operator } from '../../core/steps/step.ts';
import { asPostgres, programs, walFolder } from './commands.ts';
import { findFork } from './copies/find-fork.ts';
import { timelineOf, type Copy } from './copies/history.ts';
import { endOfLog } from './copies/only-on.ts';
import type { ServedCopy } from './copies/read-copy.ts';
import { inEachDatabase } from './each-database.ts';
import { positionText } from './observe/wal-position.ts';
import { canaryTable } from './test-client.ts';

/**
 * Dumps the roles, the list of databases and their contents. The names of databases stay out of the command line, where
 * `pg_dump` would take one with `=` for a connection string. Since PostgreSQL 17.6, each dump has a random key in its
 * lines `\restrict` and `\unrestrict`.
 */
const script = [
  'set -o pipefail',
  `{ pg_dumpall --globals-only && psql -XAt0c 'SELECT datname FROM pg_database WHERE datallowconn ORDER BY 1' |`,
  `xargs -0 -I{} env PGDATABASE={} pg_dump --create --lock-wait-timeout=5s --exclude-table='*.${canaryTable}'; } |`,
  String.raw`grep -av '^\\\(un\)\?restrict ' | sha256sum`,
].join('\n');

/**
 * A digest of everything in the server of a node, apart from the table of the test client.
 * @throws LabError 'command/*'
 */
export const digestOf = (operator: Operator, node: string): Promise<string> =>
  operator.run(asPostgres(node, 'bash', '-c', script));

/** Each as `DATABASE/FILE`. Objects of users have ids from 16384. */
const ownTables = `SELECT d.oid || '/' || pg_relation_filenode(c.oid) FROM pg_class c, pg_database d
  WHERE datname = current_database() AND c.oid >= 16384 AND relkind = 'r' AND relname <> '${canaryTable}'`;

const changedTables = String.raw`${programs}/pg_waldump --path=${walFolder} --rmgr=Heap --rmgr=Heap2 "$@" |
sed -nE 's,.*desc: [A-Z_]*(INSERT|UPDATE|DELETE).* rel [0-9]+/([0-9/]+).*,\2,p' | sort -u`;

/**
 * Whether a running server may have changed a table of the user since it left the other one. Digests do not tell: if
 * both have added 10 to the same balance, they are equal.
 */
export async function mayHaveWritten(operator: Operator, copy: Copy | null, other: ServedCopy): Promise<boolean> {
  const fork = copy === null ? null : await findFork(operator, copy, other);
  if (copy?.end == null || fork === null) return true;
  const tables = await inEachDatabase(operator, copy.node, ownTables);
  if (tables.exitCode !== 0) return true;
  const own = new Set(tables.stdout.match(/\S+/g));
  for (const [index, { number, begin }] of copy.history.entries()) {
    const [from, to] = [index === fork.index ? fork.position : begin, copy.history[index + 1]?.begin ?? copy.end];
    if (own.size === 0 || index < fork.index || to <= from) continue;
    const range = [`--timeline=${number}`, `--start=${positionText(from)}`, `--end=${positionText(to)}`];
    const { exitCode, stdout, stderr } = await operator.attempt(
      asPostgres(copy.node, 'bash', '-o', 'pipefail', '-c', changedTables, 'bash', ...range),
    );
    if ((exitCode !== 0 && !endOfLog.test(stderr)) || stdout.split('\n').some((table) => own.has(table))) return true;
  }
  return false;
}

/** What ANALYZE writes: `pg_statistic`, its TOAST table, and the sizes in `pg_class`. */
const ofAnalyze = /desc: INPLACE| rel \d+\/\d+\/(?:2619|2840) /;

/** Whether each commit between two readings of a server was an ANALYZE, which autovacuum can run at any time. */
export async function hasOnlyAnalyzed(operator: Operator, before: Copy | null, now: Copy | null): Promise<boolean> {
  if (before?.end == null || now?.end == null) return false;
  const range = [
    `--timeline=${timelineOf(now)}`,
    `--start=${positionText(before.end)}`,
    `--end=${positionText(now.end)}`,
  ];
  const kinds = ['Heap', 'Heap2', 'Sequence', 'Transaction'].map((kind) => `--rmgr=${kind}`);
  const records = await ifReadable(
    operator.read(asPostgres(now.node, `${programs}/pg_waldump`, `--path=${walFolder}`, ...range, ...kinds)),
  );
  const analyzing = new Set<string>();
  for (const [line, id = ''] of records?.matchAll(/^rmgr: .*?tx: +([1-9]\d*),.*/gm) ?? []) {
    if (ofAnalyze.test(line)) analyzing.add(id);
    else if (!analyzing.has(id) || !/desc: (?:COMMIT |ABORT |INVALIDATION|PRUNE)/.test(line)) return false;
  }
  return analyzing.size > 0;
}
