import { tryRead } from '../../lib/try-read.ts';
import type { Operator } from '../../core/steps/step.ts';
import { asPostgres, postgresBinFolder } from './commands.ts';
import { findFork } from './replicas/find-fork.ts';
import { getCurrentTimeline, type WalState } from './replicas/history.ts';
import { endOfWalError } from './replicas/unreplicated-commits.ts';
import type { LiveWalState } from './replicas/read-wal-state.ts';
import { queryEachDatabase } from './each-database.ts';
import { canaryTable } from './test-client.ts';
import { listWalDumpArguments } from './replicas/wal-dump.ts';

/**
 * Prints the position up to which each sequence is in the write-ahead log. A primary logs 32 values ahead, and counts
 * down `log_cnt`, so only this sum is the same on its standbys (PostgreSQL 17, `nextval_internal` in `sequence.c`).
 */
const sequencePositionsQuery = String.raw`SELECT format('SELECT %1$L, last_value + log_cnt::numeric * %2$s, is_called FROM %1$s', seqrelid::regclass, seqincrement)
  FROM pg_sequence JOIN pg_class ON oid = seqrelid
  WHERE relpersistence = 'p' OR (relpersistence = 'u' AND NOT pg_is_in_recovery()) ORDER BY 1 \gexec`;

/**
 * A script that dumps the roles and all databases, and prints a hash of the dump. Its argument is the query for the
 * sequences, which replaces the dump's calls of `setval`. Database names are passed in the environment, because on the
 * command line `pg_dump` would take one with `=` for a connection string. The lines `\restrict` and `\unrestrict` are
 * left out, because since PostgreSQL 17.6 they contain a random key.
 */
const digestScript = [
  'set -o pipefail',
  `{ pg_dumpall --globals-only && psql -XAt0c 'SELECT datname FROM pg_database WHERE datallowconn ORDER BY 1' |`,
  `while IFS= read -rd '' name; do PGDATABASE=$name pg_dump --create --lock-wait-timeout=5s --exclude-table='*.${canaryTable}' &&`,
  'PGDATABASE=$name psql -XAt -v ON_ERROR_STOP=1 <<<"$0" || exit; done; } |',
  String.raw`grep -avE "^\\\\(un)?restrict |^SELECT pg_catalog\.setval\('.*', -?[0-9]+, (true|false)\);$" | sha256sum`,
].join('\n');

/**
 * Returns a digest of all data in the server on a node, except the table of the test client.
 * @throws LabError 'command/*'
 */
export const computeDataDigest = (operator: Operator, node: string): Promise<string> =>
  operator.run(asPostgres(node, 'bash', '-c', digestScript, sequencePositionsQuery));

/**
 * Lists the user's tables as `DATABASE/FILE`, the form in which `pg_waldump` names them. The OIDs of user objects start
 * at 16384.
 */
const userTablesQuery = `SELECT d.oid || '/' || pg_relation_filenode(c.oid) FROM pg_class c, pg_database d
  WHERE datname = current_database() AND c.oid >= 16384 AND relkind = 'r' AND relname <> '${canaryTable}'`;

/** Prints `DATABASE/FILE` for each table with an INSERT, UPDATE or DELETE in a range of the write-ahead log. */
const changedTablesScript = String.raw`${postgresBinFolder}/pg_waldump --rmgr=Heap --rmgr=Heap2 "$@" |
sed -nE 's,.*desc: [A-Z_]*(INSERT|UPDATE|DELETE).* rel [0-9]+/([0-9/]+).*,\2,p' | sort -u`;

/**
 * Whether the running server `replica` may have changed a user table since the fork, the point at which its history
 * diverged from that of `other`. It searches the write-ahead log (WAL), because equal digests prove nothing: both
 * servers may have added 10 to the same balance. Returns true if in doubt.
 */
export async function mayHaveWrittenSinceFork(
  operator: Operator,
  replica: WalState | null,
  other: LiveWalState,
): Promise<boolean> {
  const fork = replica === null ? null : await findFork(operator, replica, other);
  if (replica?.endPosition == null || fork === null) return true;
  const tablesResult = await queryEachDatabase(operator, replica.node, userTablesQuery);
  if (tablesResult.exitCode !== 0) return true;
  const userTables = new Set(tablesResult.stdout.match(/\S+/g));
  if (userTables.size === 0) return false;
  // `history` lists the replica's timelines, the oldest first. The one on which the fork lies is searched from the fork
  // on, and the later ones in full. Each timeline ends where the next one starts.
  for (const [index, { number: timelineNumber, startPosition }] of replica.history.entries()) {
    const from = index === fork.historyIndex ? fork.position : startPosition;
    const to = replica.history[index + 1]?.startPosition ?? replica.endPosition;
    const hasPartAfterFork = index >= fork.historyIndex && to > from;
    if (!hasPartAfterFork) continue;
    const rangeArgs = listWalDumpArguments(replica, { timeline: timelineNumber, start: from, end: to });
    const { exitCode, stdout, stderr } = await operator.attempt(
      asPostgres(replica.node, 'bash', '-o', 'pipefail', '-c', changedTablesScript, 'bash', ...rangeArgs),
    );
    // `pg_waldump` also exits with an error if the log ends before `--end`, but it has then searched all there is.
    const hasSearchFailed = exitCode !== 0 && !endOfWalError.test(stderr);
    const hasChangedUserTable = stdout.split('\n').some((table) => userTables.has(table));
    if (hasSearchFailed || hasChangedUserTable) return true;
  }
  return false;
}

/**
 * Matches the WAL records of ANALYZE: changes to `pg_statistic`, to its TOAST table, and to the sizes in `pg_class`.
 */
const analyzeRecord = /desc: INPLACE| rel \d+\/\d+\/(?:2619|2840) /;

/**
 * Whether there were transactions between two readings of a server's state, and each was an ANALYZE. Autovacuum can run
 * one at any time, and it changes none of the user's data. False if the WAL cannot be read.
 */
export async function hasOnlyAnalyzed(
  operator: Operator,
  before: WalState | null,
  after: WalState | null,
): Promise<boolean> {
  if (before?.endPosition == null || after?.endPosition == null) return false;
  const range = { timeline: getCurrentTimeline(after), start: before.endPosition, end: after.endPosition };
  const resourceManagers = ['Heap', 'Heap2', 'Sequence', 'Transaction'].map((kind) => `--rmgr=${kind}`);
  const records = await tryRead(
    operator.runWithLargeOutput(
      asPostgres(
        after.node,
        `${postgresBinFolder}/pg_waldump`,
        ...resourceManagers,
        ...listWalDumpArguments(after, range),
      ),
    ),
  );
  const analyzeTransactions = new Set<string>();
  // Each match is a record that belongs to a transaction (`tx` is not 0). A record of ANALYZE marks its transaction as
  // harmless. Any other record must be the housekeeping or the end of a transaction that is marked so.
  for (const [line, transactionId = ''] of records?.matchAll(/^rmgr: .*?tx: +([1-9]\d*),.*/gm) ?? []) {
    if (analyzeRecord.test(line)) analyzeTransactions.add(transactionId);
    else {
      const isHousekeepingOrEnd = /desc: (?:COMMIT |ABORT |INVALIDATION|PRUNE)/.test(line);
      if (!analyzeTransactions.has(transactionId) || !isHousekeepingOrEnd) return false;
    }
  }
  return analyzeTransactions.size > 0;
}
