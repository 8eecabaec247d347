import * as v from 'valibot';
import { plural } from '../../../../shared/text/sentences.ts';
import type { ReplicaComparer } from '../../../core/recipes/guard/replica-comparer.ts';
import { tryReadNodeFile } from '../../../core/recipes/losses.ts';
import { parseRaftLog, parseOvsdbFile } from '../data/read-database.ts';
import { isClusteredFile, parseOvsdbRecords, UnreadableFile } from '../data/records.ts';

/**
 * Creates a comparer that finds the writes which a survivor lacks by reading OVSDB database files, for recovery from a
 * lost quorum. The engine can read these files even on a stopped node.
 * @param getFile returns the path of a database's file by the database's id
 */
export const createOvsdbFileComparer = (getFile: (id: string) => string): ReplicaComparer => ({
  findMissingWrites: async (operator, { database: { id, short }, source, survivor }) => {
    const [sourceFile, survivorFile] = await Promise.all(
      [source, survivor].map((node) => tryReadNodeFile(operator, node, getFile(id))),
    );
    if (sourceFile === null) return null;
    const missing =
      sourceFile === undefined || survivorFile == null
        ? null
        : describeMissingFileWrites(Buffer.from(survivorFile), Buffer.from(sourceFile));
    if (missing === null) return `The files of ${short} on ${source} and ${survivor} cannot be compared`;
    return missing === '' ? null : `${source} has ${missing} of ${short} that ${survivor} lacks`;
  },
});

/**
 * Describes what only the second database file has, e.g. `3 transactions`. Returns an empty string if there is nothing,
 * and null if a file is damaged.
 */
export function describeMissingFileWrites(survivorFile: Buffer, sourceFile: Buffer): string | null {
  try {
    const [missing, noun] = isClusteredFile(sourceFile)
      ? [countMissingEntries(survivorFile, sourceFile), 'transaction']
      : [countMissingRows(survivorFile, sourceFile), 'row'];
    return missing === 0 ? '' : `${missing} ${plural(missing, noun, `${noun}s`)}`;
  } catch (error) {
    if (error instanceof UnreadableFile || v.isValiError(error)) return null;
    throw error;
  }
}

/**
 * Counts the Raft log entries that only the second file has. Entries with the same index and term are identical. One
 * that a later leader has overwritten was never acknowledged, and does not count.
 */
function countMissingEntries(survivorFile: Buffer, sourceFile: Buffer): number {
  const [log, other] = [parseRaftLog(survivorFile), parseRaftLog(sourceFile)];
  const start = log[0]?.index ?? 0;
  const last = log.at(-1)?.index ?? 0;
  const inSnapshot = Math.max(0, (other[0]?.index ?? 0) - last);
  const later = other.slice(1).filter(({ index, term, data }) => {
    return data !== undefined && index > start && term > (log[index - start]?.term ?? -1);
  });
  return inSnapshot + later.length;
}

/**
 * Counts the rows that only the second file has. A standalone file has no log positions, so a row that differs only
 * counts if the second file was written later.
 */
function countMissingRows(survivorFile: Buffer, sourceFile: Buffer): number {
  const [survivorContents, other] = [parseOvsdbFile(survivorFile), parseOvsdbFile(sourceFile)];
  const isLater = getLastWriteTime(sourceFile) > getLastWriteTime(survivorFile);
  return other.tables.flatMap((table) =>
    [...other.rows(table)].filter(([uuid, row]) => {
      const survivorRow = survivorContents.rows(table).get(uuid);
      const differs = ([column, value]: [string, unknown]) =>
        JSON.stringify(survivorRow?.[column]) !== JSON.stringify(value);
      return survivorRow === undefined || (isLater && Object.entries(row).some(differs));
    }),
  ).length;
}

const dated = v.object({ _date: v.number() });

const getLastWriteTime = (file: Buffer): number =>
  [...parseOvsdbRecords(file)].findLast((one) => v.is(dated, one))?._date ?? 0;
