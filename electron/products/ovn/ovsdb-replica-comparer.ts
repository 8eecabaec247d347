import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import { isCutFrom } from '../../../shared/model/replica.ts';
import { listReplicatingStandbys } from '../../../shared/verdict/activity.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import type { ReplicaComparer } from '../../core/recipes/guard/replica-comparer.ts';
import { findReplica } from '../../core/recipes/manual-promotion.ts';
import type { Operator } from '../../core/steps/step.ts';
import { isCanaryRow } from './client/canary-rows.ts';
import { diffOvsdbRows, describeOvsdbRows } from './observe/sync/row-lag.ts';
import type { OvsdbRowDigest, OvsdbRowDigests } from './observe/sync/rows.ts';
import { nodeCommand } from '../../core/recipes/commands.ts';
import { watchRow } from './watch-row.ts';

/**
 * Identifies one of OVN's databases in an active-backup recipe: `id` is `nb` or `sb`, and `short` is its name in
 * messages.
 */
export interface OvsdbDatabaseRef {
  readonly id: string;
  readonly short: string;
}

/**
 * Finds the writes that one replica (the source) of an active-backup OVSDB has and another (the survivor) lacks, so
 * that guards can warn before data is lost. It compares row by row, because OVSDB has no log positions. There are two
 * cases:
 * - The survivor is a backup of the source, i.e. the source is the only active server that it can reach. Missing rows
 *   may still be on their way, see {@link describeUnreplicatedWrites}.
 * - Otherwise the replicas may have diverged, see {@link describeDivergentWrites}.
 */
export const ovsdbReplicaComparer: ReplicaComparer = {
  findMissingWrites: (operator, { database, source, survivor }) => {
    const survivorReplica = findReplica(database, survivor);
    const reachableActiveNodes = getTally(database).leaders.filter(
      (node) => node === source || !isCutFrom(survivorReplica, node),
    );
    const reachesOnlySource = reachableActiveNodes.length === 1 && reachableActiveNodes[0] === source;
    const isSurvivorBackupOfSource = survivorReplica?.leads === false && reachesOnlySource;
    if (!isSurvivorBackupOfSource) return describeDivergentWrites(operator, database, source, survivor);
    return describeUnreplicatedWrites(operator, database, source, survivor, {
      // Only wait for missing rows if the backup is replicating, since they cannot arrive otherwise.
      timeoutMs: listReplicatingStandbys(database).includes(survivorReplica) ? backupCatchUpTimeoutsMs.normal : 0,
    });
  },
};

/**
 * How long to wait for rows that are still being replicated to a backup. `duringHold` is for a switchover. It is
 * shorter, because the active server has already closed all client connections by then.
 */
export const backupCatchUpTimeoutsMs = { normal: 5000, duringHold: 500 } as const;

/**
 * Returns the argv of a command that dumps all rows in the format of a database file. `ovsdb-server` can start from
 * that dump, and `ovsdb-client restore` reads it.
 */
export const buildOvsdbDumpArgv = (
  { id }: OvsdbDatabaseRef,
  socket = `/var/run/ovn/ovn${id}_db.sock`,
): readonly string[] => ['ovsdb-client', '--timeout=20', 'backup', `unix:${socket}`];

const transactionSchema = v.record(v.string(), v.unknown());
const tableSchema = v.record(v.string(), v.record(v.string(), v.unknown()));

/**
 * Parses a dump into rows by UUID. A row's `hash` is not hashed here: it is the JSON of its sorted columns, which is
 * equal for equal rows, and which {@link excludeTestRows} parses again.
 * The dump has a header and a line of JSON for the schema, then a header and a line of JSON for all rows, without
 * ephemeral columns (ovsdb(5), OVS 3.1 and 3.5). Keys that start with `_` are metadata, such as `_date`.
 * @throws LabError 'source/unreadable'
 */
export function parseOvsdbDump(text: string): OvsdbRowDigests {
  const [, rowsJson] = text.split('\n').filter((line) => line.startsWith('{'));
  const rows = new Map<string, OvsdbRowDigest>();
  try {
    for (const [table, content] of Object.entries(v.parse(transactionSchema, JSON.parse(rowsJson ?? '')))) {
      if (table.startsWith('_')) continue;
      for (const [uuid, row] of Object.entries(v.parse(tableSchema, content))) {
        const columns = Object.entries(row).filter(([column]) => !column.startsWith('_'));
        const rowName = [row['name'], row['logical_port']].find((one) => typeof one === 'string');
        const digest = JSON.stringify(columns.toSorted(([a], [b]) => (a < b ? -1 : 1)));
        rows.set(uuid, { table, name: rowName ?? '', hash: digest });
      }
    }
  } catch (cause) {
    throw new LabError('source/unreadable', 'The output of `ovsdb-client backup` cannot be read.', { cause });
  }
  return rows;
}

/** Reads all rows of a database from the server on a node. @throws LabError 'command/*' | 'source/unreadable' */
export async function readOvsdbRows(
  operator: Operator,
  node: string,
  database: OvsdbDatabaseRef,
  socket?: string,
): Promise<OvsdbRowDigests> {
  return parseOvsdbDump(await operator.runWithLargeOutput(nodeCommand(node, ...buildOvsdbDumpArgv(database, socket))));
}

/**
 * Describes the writes of an active server that its backup lacks, as a sentence without a full stop, or returns null if
 * there are none. Rows that clients change during the comparison do not count, because they are still being replicated.
 * @param timeoutMs how long to wait for the backup to receive the missing rows
 * @param socket the socket of the active server, if that is not the default one
 * @throws LabError 'command/*' | 'source/unreadable'
 */
export async function describeUnreplicatedWrites(
  operator: Operator,
  database: OvsdbDatabaseRef,
  activeNode: string,
  backupNode: string,
  { timeoutMs = 0, socket }: { readonly timeoutMs?: number; readonly socket?: string } = {},
): Promise<string | null> {
  // The active server is read twice: before the backup is read, and after. A row is pending if it is the same in both
  // readings, but differs on the backup. That includes a row that only one of the two servers has.
  const activeRowsBefore = await readOvsdbRows(operator, activeNode, database, socket);
  const backupRows = await readOvsdbRows(operator, backupNode, database);
  const differingRows = Object.values(diffOvsdbRows(activeRowsBefore, backupRows)).flat();
  if (differingRows.length === 0) return null;
  const activeRowsAfter = await readOvsdbRows(operator, activeNode, database, socket);
  const differsFromActive = (rows: OvsdbRowDigests, uuid: string) =>
    rows.get(uuid)?.hash !== activeRowsAfter.get(uuid)?.hash;
  const rowsOfBoth = new Map([...backupRows, ...activeRowsAfter]);
  const pendingRows = [...rowsOfBoth].filter(
    ([uuid]) => !differsFromActive(activeRowsBefore, uuid) && differsFromActive(backupRows, uuid),
  );
  const rows = await waitForPendingRows(operator, database, backupNode, { pendingRows, differsFromActive, timeoutMs });
  return rows.length === 0
    ? null
    : `${database.short} on ${backupNode} lacks writes of ${activeNode} to ${describeOvsdbRows(rows)}`;
}

interface PendingRowsWait {
  readonly pendingRows: readonly (readonly [uuid: string, row: OvsdbRowDigest])[];
  readonly differsFromActive: (backupRows: OvsdbRowDigests, uuid: string) => boolean;
  readonly timeoutMs: number;
}

/**
 * Waits until the backup has received the pending rows, and returns those that it still lacks at the timeout. Each
 * round starts to watch the first remaining row, rereads the backup, and waits if that row still differs.
 *
 * The backup is reread even if there is no time to wait. Its first reading can contain a row that was created and
 * deleted between the two readings of the active server.
 */
async function waitForPendingRows(
  operator: Operator,
  database: OvsdbDatabaseRef,
  backupNode: string,
  { pendingRows, differsFromActive, timeoutMs }: PendingRowsWait,
): Promise<readonly OvsdbRowDigest[]> {
  const deadline = Date.now() + timeoutMs;
  let remainingRows = pendingRows;
  while (remainingRows[0] !== undefined) {
    const [uuid, { table }] = remainingRows[0];
    const remainingMs = deadline - Date.now();
    // The watch begins before the reading, so that no change between the reading and the wait is missed.
    const waitForChange = remainingMs > 0 ? await watchRow(operator, backupNode, database, { table, uuid }) : null;
    const backupRows = await readOvsdbRows(operator, backupNode, database);
    remainingRows = remainingRows.filter(([rowUuid]) => differsFromActive(backupRows, rowUuid));
    const isTimedOut = waitForChange === null;
    if (isTimedOut) break;
    if (differsFromActive(backupRows, uuid)) await waitForChange(remainingMs);
  }
  return remainingRows.map(([, row]) => row);
}

/**
 * Describes the writes that `source` has and `survivor` lacks, for two replicas of which neither replicates from the
 * other. Returns null if there are none. A row that only the source has always counts. A row that differs, or that only
 * the survivor has, is ambiguous, because either replica may have written it last. Such rows count if the source's file
 * was written later, or if the order is unknown.
 * @throws LabError 'command/*' | 'source/unreadable'
 */
export async function describeDivergentWrites(
  operator: Operator,
  database: OvsdbDatabaseRef,
  source: string,
  survivor: string,
): Promise<string | null> {
  const {
    missing: onlyOnSource,
    changed,
    surplus: onlyOnSurvivor,
  } = diffOvsdbRows(
    excludeTestRows(await readOvsdbRows(operator, source, database)),
    excludeTestRows(await readOvsdbRows(operator, survivor, database)),
  );
  const ambiguousRows = [...changed, ...onlyOnSurvivor];
  const rows = [...onlyOnSource];
  if (ambiguousRows.length > 0) {
    const sourceWrittenAt = await readLastWriteTime(operator, database, source);
    const survivorWrittenAt = await readLastWriteTime(operator, database, survivor);
    const isOrderUnknown = sourceWrittenAt === null || survivorWrittenAt === null;
    if (isOrderUnknown || sourceWrittenAt > survivorWrittenAt) for (const row of ambiguousRows) rows.push(row);
  }
  return rows.length === 0
    ? null
    : `${database.short} on ${survivor} lacks writes of ${source} to ${describeOvsdbRows(rows)}`;
}

/**
 * Removes the rows that the test clients of drills and experiments wrote, because losing those costs the user nothing.
 */
export const excludeTestRows = (rows: OvsdbRowDigests): OvsdbRowDigests =>
  new Map(
    [...rows].filter(
      ([, { table, hash }]) => !isCanaryRow(table, Object.fromEntries(JSON.parse(hash) as [string, unknown][])),
    ),
  );

/**
 * Matches the lines of a database file that record a user's write: a change to any table but `DNS`, or a `DNS` row that
 * is neither deleted nor a test client's. Test clients write to the table `DNS`, and mark their rows with
 * `quorate-canary`.
 */
const userRecordPattern = String.raw`"(?!DNS")[A-Z]\w*":\{|^(?!.*"quorate-canary").*-[0-9a-f]{12}":\{`;

/**
 * Returns when the last transaction was written to the node's database file, in milliseconds since the epoch.
 * Transactions of test clients are ignored, because a replica on which such a client keeps writing would always seem
 * newer. Returns null if there is no user's transaction, or if the last one is a compaction, which rewrites the whole
 * file (ovsdb(5)).
 */
async function readLastWriteTime(operator: Operator, { id }: OvsdbDatabaseRef, node: string): Promise<number | null> {
  // Takes the last line with a user's write, drops it if it is a compaction, and prints the number after `"_date":`.
  const script = `grep -P "$1" "$0" | tail -n 1 | grep -v '"_comment":"compact' | grep -oP '"_date":\\K\\d+' || true`;
  const timestampText = await operator.run(
    nodeCommand(node, 'sh', '-c', script, `/var/lib/ovn/ovn${id}_db.db`, userRecordPattern),
  );
  return timestampText === '' ? null : Number(timestampText);
}
