import { tryRead } from '../../../lib/try-read.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { asPostgres, postgresBinFolder } from '../commands.ts';
import { queryEachDatabase } from '../each-database.ts';
import { formatWalPosition } from '../observe/wal-position.ts';
import { canaryTable } from '../test-client.ts';
import { findUnloggedLossOnPrimary } from '../unlogged.ts';
import { findFork } from './find-fork.ts';
import { endsBeforeFork, getCurrentTimeline } from './history.ts';
import { listWalSegments, queryWalState } from './read-wal-state.ts';
import { describeUnreplicatedCommits, endOfWalError } from './unreplicated-commits.ts';
import { listWalDumpArguments } from './wal-dump.ts';

/** Prints the file of the test client's table as `DATABASE/FILE`, the form in which `pg_waldump` names it. */
const testFilesQuery = `SELECT d.oid || '/' || pg_relation_filenode(c.oid) FROM pg_class c, pg_database d
  WHERE datname = current_database() AND relname = '${canaryTable}'`;

/**
 * Reads the output of pg_waldump 17, and prints the kinds of the transactions whose commit ends after `fork`:
 * - `test` has only changed the files in `testFiles`.
 * - `autovacuum` has only changed statistics (`pg_statistic` and `pg_statistic_ext_data` with their indexes and TOAST
 *   tables, and the sizes in `pg_class`), or cut empty pages off a table.
 * - `other` is the rest. That includes those with subtransactions, whose records have other ids.
 * A standby can have received half a record, so the commit before the fork counts unless a record begins right there.
 */
export const classifyCommitsProgram = String.raw`
function pad(position,  halves) { split(position, halves, "/"); sub(/^0+/, "", halves[2]); return sprintf("%8s/%8s", halves[1], halves[2]) }
function mark(kind) { if ((id in kinds) && kinds[id] != kind) kind = "other"; kinds[id] = kind }
!match($0, /tx: +[0-9]+, lsn: [0-9A-F\/]+/) { next }
{ split(substr($0, RSTART, RLENGTH), fields, /[ ,]+/); id = fields[2] }
pad(fields[4]) > pad(fork) && previous != "" { found[previous] }
{ previous = "" }
/^rmgr: Transaction .*desc: (COMMIT|PREPARE)/ {
  previous = /desc: COMMIT / && !/subxacts:|rels:/ && (id in kinds) ? kinds[id] : "other"
  if (pad(fields[4]) >= pad(fork)) found[previous]
  delete kinds[id]; next
}
id == 0 || /^rmgr: XLOG .*desc: (FPI_FOR_HINT|FPI .* fork (fsm|vm) )|desc: (PRUNE|INVALIDATION|ABORT)/ { next }
/^rmgr: Standby |^rmgr: Storage .*desc: TRUNCATE|desc: INPLACE| rel [0-9]+\/[0-9]+\/(2619|2696|284[01]|3429|343[013]) / {
  mark("autovacuum"); next
}
match($0, / rel [0-9]+\/[0-9]+\/[0-9]+ /) {
  file = substr($0, RSTART, RLENGTH); sub(/ rel [0-9]+\//, " ", file)
  mark(index(" " testFiles " ", file) ? "test" : "other"); next
}
{ mark("other") }
END { for (kind in found) print kind }`;

const classifyCommitsScript = `${postgresBinFolder}/pg_waldump "\${@:4}" | LC_ALL=C awk -v fork="$2" -v testFiles="$3" "$1"`;

/**
 * Whether the running server on `source` has nothing that `survivor` lacks, apart from the writes of test clients and
 * the work of autovacuum. It reads the write-ahead log (WAL) since the two diverged, so it takes no longer with
 * more data, and does not depend on what the survivor has received since. Returns false if in doubt.
 */
export async function hasOnlyTestWrites(
  operator: Operator,
  pair: { readonly source: string; readonly survivor: string },
): Promise<boolean> {
  return (await tryRead(proveOnlyTestWrites(operator, pair.source, pair.survivor))) === true;
}

async function proveOnlyTestWrites(operator: Operator, node: string, survivor: string): Promise<boolean> {
  const [state, survivorState] = [await queryWalState(operator, node), await queryWalState(operator, survivor)];
  if (state.isPrimary && (await findUnloggedLossOnPrimary(operator, node)) !== null) return false;
  const fork = await findFork(operator, state, survivorState);
  if (fork === null || fork.mayTimelinesBeTwins === true) return false;
  if (endsBeforeFork(state, fork) || (await describeUnreplicatedCommits(operator, state, survivorState)) === null)
    return true;
  const timeline = getCurrentTimeline(state);
  const segments = (await listWalSegments(operator, state)).filter((segment) => segment.timeline === timeline);
  const forkSegment = segments.findLast(({ startPosition }) => startPosition < fork.position);
  const [oldestSegment] = segments;
  if (fork.historyIndex < state.history.length - 1 || forkSegment === undefined || oldestSegment === undefined)
    return false;
  const end = (segments.at(-1) ?? oldestSegment).startPosition + state.segmentBytes;
  const testFiles = await queryEachDatabase(operator, node, testFilesQuery);
  const classifyFrom = async (start: bigint) => {
    const { exitCode, stdout, stderr } = await operator.attempt(
      asPostgres(
        node,
        ...['bash', '-o', 'pipefail', '-c', classifyCommitsScript, 'bash', classifyCommitsProgram],
        ...[formatWalPosition(fork.position), testFiles.stdout.split(/\s+/).join(' ')],
        ...listWalDumpArguments(state, { timeline, start, end }),
      ),
    );
    return exitCode === 0 || endOfWalError.test(stderr) ? stdout.split('\n').filter((line) => line !== '') : [];
  };
  const kinds = await classifyFrom(forkSegment.startPosition);
  // A long transaction of the user can end with an ANALYZE, so its earlier records count too.
  const allKinds = kinds.includes('autovacuum') ? await classifyFrom(oldestSegment.startPosition) : kinds;
  return allKinds.length > 0 && !allKinds.includes('other');
}
