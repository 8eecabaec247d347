import * as v from 'valibot';
import { plural } from '../../../../shared/text/sentences.ts';
import type { ReplicaComparer } from '../../../core/recipes/guard/replica-comparer.ts';
import { tryReadNodeFile } from '../../../core/recipes/losses.ts';
import { parseRaftLog, parseOvsdbFile } from '../data/read-database.ts';
import { isClusteredFile, parseOvsdbRecords, UnreadableFile } from '../data/records.ts';

/**
 * Creates a comparer for recovery from a lost quorum. It reads the OVSDB files of two nodes, and finds the writes that
 * the source has and the survivor (the node whose data will be kept) lacks. The engine can read these files even on a
 * stopped node.
 * @param getFile returns the path of a database's file by the database's id
 */
export const createOvsdbFileComparer = (getFile: (id: string) => string): ReplicaComparer => ({
  findMissingWrites: async (operator, { database: { id, short }, source, survivor }) => {
    const [sourceFile, survivorFile] = await Promise.all(
      [source, survivor].map((node) => tryReadNodeFile(operator, node, getFile(id))),
    );
    // A file is null if it does not exist, and undefined if it could not be read. A source without a file has no
    // writes.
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
 * Describes what only the source's file has, e.g. `3 transactions`. Returns an empty string if there is nothing, and
 * null if a file is damaged.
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
 * Counts the Raft log entries that only the source's file has. Entries with the same index and term are identical. An
 * entry that a later leader has overwritten was never acknowledged, and does not count. The first element of each log
 * stands for its snapshot.
 */
function countMissingEntries(survivorFile: Buffer, sourceFile: Buffer): number {
  const [survivorLog, sourceLog] = [parseRaftLog(survivorFile), parseRaftLog(sourceFile)];
  const firstSurvivorIndex = survivorLog[0]?.index ?? 0;
  const lastSurvivorIndex = survivorLog.at(-1)?.index ?? 0;
  const missingInSnapshot = Math.max(0, (sourceLog[0]?.index ?? 0) - lastSurvivorIndex);
  const missingEntries = sourceLog.slice(1).filter(({ index, term, data }) => {
    const isAfterSurvivorSnapshot = index > firstSurvivorIndex;
    // The term is -1 if the survivor has no entry at this index.
    const survivorTerm = survivorLog[index - firstSurvivorIndex]?.term ?? -1;
    return data !== undefined && isAfterSurvivorSnapshot && term > survivorTerm;
  });
  return missingInSnapshot + missingEntries.length;
}

/**
 * Counts the rows that only the source's file has. A standalone file has no log positions, so a row that differs only
 * counts if the source's file was written later.
 */
function countMissingRows(survivorFile: Buffer, sourceFile: Buffer): number {
  const [survivorContents, sourceContents] = [parseOvsdbFile(survivorFile), parseOvsdbFile(sourceFile)];
  const isSourceNewer = getLastWriteTime(sourceFile) > getLastWriteTime(survivorFile);
  return sourceContents.tables.flatMap((table) =>
    [...sourceContents.rows(table)].filter(([uuid, row]) => {
      const survivorRow = survivorContents.rows(table).get(uuid);
      const differs = ([column, value]: [string, unknown]) =>
        JSON.stringify(survivorRow?.[column]) !== JSON.stringify(value);
      return survivorRow === undefined || (isSourceNewer && Object.entries(row).some(differs));
    }),
  ).length;
}

const datedRecordSchema = v.object({ _date: v.number() });

const getLastWriteTime = (file: Buffer): number =>
  [...parseOvsdbRecords(file)].findLast((one) => v.is(datedRecordSchema, one))?._date ?? 0;
