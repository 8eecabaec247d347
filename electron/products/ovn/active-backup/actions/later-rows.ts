import * as v from 'valibot';
import { on } from '../../../../core/recipes/commands.ts';
import type { ReplicaComparer } from '../../../../core/recipes/guard/replica-comparer.ts';
import { describeOvsdbRows } from '../../observe/sync/row-lag.ts';
import type { OvsdbRowDigest, OvsdbRowDigests } from '../../observe/sync/rows.ts';
import { readOvsdbRows, excludeTestRows } from '../../ovsdb-replica-comparer.ts';
import { databaseFile } from '../commands.ts';

/** The rows of one replica, with the database file that shows when each was written. */
export interface RowsWithHistory {
  readonly rows: OvsdbRowDigests;
  /** The contents of the database file, which is a log of transactions. */
  readonly log: string;
}

const recordSchema = v.looseObject({ _date: v.number(), _comment: v.optional(v.string()) });

/**
 * Parses a database file for the time at which each row was last inserted, changed or deleted, and the time of the last
 * compaction, in milliseconds since the epoch. Each transaction is a line of JSON with `_date`. A compaction replaces
 * all earlier ones by a single one, whose comment marks it (ovsdb(5), OVS 3.1 and 3.5).
 */
function parseWriteTimes(log: string): { readonly written: ReadonlyMap<string, number>; readonly compacted: number } {
  const written = new Map<string, number>();
  let compacted = -Infinity;
  // The last line can be incomplete, if the server is writing it.
  for (const line of log.split('\n').filter((one) => one.startsWith('{') && one.endsWith('}'))) {
    const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), recordSchema), line);
    if (!parsed.success) continue;
    const { _date: date, _comment: comment, ...tables } = parsed.output;
    if (comment?.startsWith('compact') === true) compacted = date;
    else {
      // Each table of a transaction maps the UUIDs of the written rows to their new contents.
      const writtenUuids = Object.values(tables).flatMap((rows) =>
        typeof rows === 'object' && rows !== null ? Object.keys(rows) : [],
      );
      for (const uuid of writtenUuids) written.set(uuid, date);
    }
  }
  return { written, compacted };
}

/**
 * Returns the rows that differ between two replicas because of a write on `formerActive`. A differing row does not
 * count if `currentActive` has written it later. A row whose write time was erased by a compaction is dated to that
 * compaction.
 */
export function findLaterWrittenRows(
  formerActive: RowsWithHistory,
  currentActive: RowsWithHistory,
): readonly OvsdbRowDigest[] {
  const [formerTimes, currentTimes] = [parseWriteTimes(formerActive.log), parseWriteTimes(currentActive.log)];
  return [...new Map([...currentActive.rows, ...formerActive.rows])].flatMap(([uuid, row]) => {
    if (formerActive.rows.get(uuid)?.digest === currentActive.rows.get(uuid)?.digest) return [];
    const writtenAt = formerTimes.written.get(uuid) ?? formerTimes.compacted;
    // The time is -Infinity if the file has neither a write of the row nor a compaction.
    const wasNeverOnFormerActive = writtenAt === -Infinity && !formerActive.rows.has(uuid);
    const isOverwrittenLater = (currentTimes.written.get(uuid) ?? -Infinity) > writtenAt;
    return wasNeverOnFormerActive || isOverwrittenLater ? [] : [row];
  });
}

/**
 * Finds the writes of a former active server that the new active server lacks. Rows that clients have changed or
 * deleted on the new one since the promotion do not count as lost.
 */
export const formerActiveComparer: ReplicaComparer = {
  async findMissingWrites(operator, { database, source, survivor }) {
    const read = async (node: string): Promise<RowsWithHistory> => ({
      rows: excludeTestRows(await readOvsdbRows(operator, node, database)),
      log: await operator.read(on(node, 'cat', databaseFile(database))),
    });
    const rows = findLaterWrittenRows(await read(source), await read(survivor));
    return rows.length === 0
      ? null
      : `${database.short} on ${survivor} lacks writes of ${source} to ${describeOvsdbRows(rows)}`;
  },
};
