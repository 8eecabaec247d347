import * as v from 'valibot';
import { on } from '../../../../core/recipes/commands.ts';
import type { Copies } from '../../../../core/recipes/guard/copies.ts';
import { rowWords } from '../../observe/sync/behind.ts';
import type { KnownRow, Rows } from '../../observe/sync/rows.ts';
import { rowsOn, withoutTestRows } from '../../ovsdb-copies.ts';
import { databaseFile } from '../commands.ts';

/** A copy, and when its rows were written. */
export interface DatedCopy {
  readonly rows: Rows;
  /** The text of its file. */
  readonly log: string;
}

const record = v.looseObject({ _date: v.number(), _comment: v.optional(v.string()) });

/**
 * When each row was last inserted, changed or deleted, in milliseconds. Each transaction is a line of JSON with
 * `_date`, and a compaction replaces all earlier ones by one with a comment that says so (ovsdb(5), OVS 3.1 and 3.5).
 */
function readDates(log: string): { readonly written: ReadonlyMap<string, number>; readonly compacted: number } {
  const written = new Map<string, number>();
  let compacted = -Infinity;
  // The last line can be incomplete, if the server is writing it.
  for (const line of log.split('\n').filter((one) => one.startsWith('{') && one.endsWith('}'))) {
    const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), record), line);
    if (!parsed.success) continue;
    const { _date: date, _comment: comment, ...tables } = parsed.output;
    if (comment?.startsWith('compact') === true) compacted = date;
    else
      for (const rows of Object.values(tables))
        if (typeof rows === 'object' && rows !== null) for (const uuid of Object.keys(rows)) written.set(uuid, date);
  }
  return { written, compacted };
}

/**
 * The rows that differ because of a write on `old`: the other copy has not written them since. A row whose time a
 * compaction has hidden counts.
 */
export function laterRows(old: DatedCopy, other: DatedCopy): readonly KnownRow[] {
  const [own, theirs] = [readDates(old.log), readDates(other.log)];
  return [...new Map([...other.rows, ...old.rows])].flatMap(([uuid, row]) => {
    if (old.rows.get(uuid)?.digest === other.rows.get(uuid)?.digest) return [];
    const at = own.written.get(uuid) ?? own.compacted;
    const isUntouched = at === -Infinity && !old.rows.has(uuid);
    return isUntouched || (theirs.written.get(uuid) ?? -Infinity) > at ? [] : [row];
  });
}

/**
 * Compares an old active server with the new one. What clients have changed or deleted on the new one since the
 * promotion is no loss.
 */
export const oldActiveCopies: Copies = {
  async lacks(operator, { database, source, keeper }) {
    const read = async (node: string): Promise<DatedCopy> => ({
      rows: withoutTestRows(await rowsOn(operator, node, database)),
      log: await operator.read(on(node, 'cat', databaseFile(database))),
    });
    const rows = laterRows(await read(source), await read(keeper));
    return rows.length === 0 ? null : `${database.short} on ${keeper} lacks writes of ${source} to ${rowWords(rows)}`;
  },
};
