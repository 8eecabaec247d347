import * as v from 'valibot';
import { nodeCommand } from '../../../../core/recipes/commands.ts';
import type { ReplicaComparer } from '../../../../core/recipes/guard/replica-comparer.ts';
import { describeOvsdbRows } from '../../observe/sync/row-lag.ts';
import type { OvsdbRowDigest, OvsdbRowDigests } from '../../observe/sync/rows.ts';
import { readOvsdbRows, excludeTestRows } from '../../ovsdb-replica-comparer.ts';
import { databaseFile } from '../commands.ts';

/** The rows of one replica, with the database file that shows when each was written. */
export interface RowsWithHistory {
  readonly rows: OvsdbRowDigests;
  /** The contents of the database file, which is a log of transactions. */
  readonly transactionLog: string;
}

/** The time of something that has not happened. It is earlier than any other time. */
const never = -Infinity;

const transactionSchema = v.looseObject({ _date: v.number(), _comment: v.optional(v.string()) });

/**
 * Parses a database file for the time at which each row was last inserted, changed or deleted, and the time of the last
 * compaction, in milliseconds since the epoch. Each transaction is a line of JSON with `_date`. A compaction replaces
 * all earlier transactions by a single one, which its `_comment` identifies (ovsdb(5), OVS 3.1 and 3.5).
 */
function parseWriteTimes(transactionLog: string): {
  readonly writtenAtByUuid: ReadonlyMap<string, number>;
  readonly compactedAt: number;
} {
  const writtenAtByUuid = new Map<string, number>();
  let compactedAt = never;
  // The last line can be incomplete, if the server is writing it.
  for (const line of transactionLog.split('\n').filter((one) => one.startsWith('{') && one.endsWith('}'))) {
    const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), transactionSchema), line);
    if (!parsed.success) continue;
    const { _date: date, _comment: comment, ...tables } = parsed.output;
    if (comment?.startsWith('compact') === true) compactedAt = date;
    else {
      // Each table of a transaction maps the UUIDs of the written rows to their new contents.
      const writtenUuids = Object.values(tables).flatMap((rows) =>
        typeof rows === 'object' && rows !== null ? Object.keys(rows) : [],
      );
      for (const uuid of writtenUuids) writtenAtByUuid.set(uuid, date);
    }
  }
  return { writtenAtByUuid, compactedAt };
}

/**
 * Returns the rows in which `formerActive` has a change (an insert, update or deletion) that `currentActive` lacks.
 * These are the rows that differ between the two, except those whose difference comes from `currentActive`:
 * - `formerActive` has no trace of the row, so it was inserted on `currentActive`.
 * - The log of `currentActive` shows a later write to the row.
 */
export function findLaterWrittenRows(
  formerActive: RowsWithHistory,
  currentActive: RowsWithHistory,
): readonly OvsdbRowDigest[] {
  const formerTimes = parseWriteTimes(formerActive.transactionLog);
  const currentTimes = parseWriteTimes(currentActive.transactionLog);
  const rowsOfEitherReplica = new Map([...currentActive.rows, ...formerActive.rows]);
  return [...rowsOfEitherReplica].flatMap(([uuid, row]) => {
    if (formerActive.rows.get(uuid)?.hash === currentActive.rows.get(uuid)?.hash) return [];
    // A compaction erases write times. In doubt a row counts as missing, so assume the latest possible write on the
    // former server (at its compaction), and the earliest on the current one (`never`).
    const formerWrittenAt = formerTimes.writtenAtByUuid.get(uuid) ?? formerTimes.compactedAt;
    const currentWrittenAt = currentTimes.writtenAtByUuid.get(uuid) ?? never;
    // The former server lacks the row, and has neither logged its deletion nor compacted such an entry away.
    const wasNeverOnFormerActive = formerWrittenAt === never && !formerActive.rows.has(uuid);
    const isOverwrittenLater = currentWrittenAt > formerWrittenAt;
    return wasNeverOnFormerActive || isOverwrittenLater ? [] : [row];
  });
}

/**
 * Finds the writes of a former active server (`source`) that the current active server (`survivor`) lacks. Rows that
 * clients have changed or deleted on the current one since the promotion do not count as lost.
 */
export const formerActiveComparer: ReplicaComparer = {
  async findMissingWrites(operator, { database, source, survivor }) {
    const readReplica = async (node: string): Promise<RowsWithHistory> => ({
      rows: excludeTestRows(await readOvsdbRows(operator, node, database)),
      transactionLog: await operator.runWithLargeOutput(nodeCommand(node, 'cat', databaseFile(database))),
    });
    const missingRows = findLaterWrittenRows(await readReplica(source), await readReplica(survivor));
    return missingRows.length === 0
      ? null
      : `${database.short} on ${survivor} lacks writes of ${source} to ${describeOvsdbRows(missingRows)}`;
  },
};
