import * as v from 'valibot';
import { plural } from '../../../../shared/text/sentences.ts';
import type { ReplicaComparer } from '../../../core/recipes/guard/replica-comparer.ts';
import { tryReadNodeFile } from '../../../core/recipes/losses.ts';
import { parseRaftLog, parseOvsdbFile } from '../data/read-database.ts';
import { isClusteredFile, parseOvsdbRecords, UnreadableFile } from '../data/records.ts';

/**
 * Creates a comparer for recovery from a lost quorum. It reads the OVSDB files of two nodes: the *survivor*, whose data
 * will be kept, and the *source*, whose data will be given up. The engine can read these files even on a stopped node.
 * `findMissingWrites` returns null only if the survivor certainly has every write of the source. Otherwise it returns a
 * sentence that says what the survivor lacks, or that the files cannot be compared.
 * @param getFilePath returns the path of a database's file
 */
export const createOvsdbFileComparer = (getFilePath: (databaseId: string) => string): ReplicaComparer => ({
  findMissingWrites: async (operator, { database: { id, short: databaseName }, source, survivor }) => {
    const [sourceFile, survivorFile] = await Promise.all(
      [source, survivor].map((node) => tryReadNodeFile(operator, node, getFilePath(id))),
    );
    // A file is null if it does not exist, and undefined if it could not be read. A source without a file has nothing
    // to lose.
    if (sourceFile === null) return null;
    const cannotCompareText = `The files of ${databaseName} on ${source} and ${survivor} cannot be compared`;
    if (sourceFile === undefined || survivorFile == null) return cannotCompareText;
    const missingWrites = describeMissingFileWrites(Buffer.from(survivorFile), Buffer.from(sourceFile));
    const isAFileDamaged = missingWrites === null;
    if (isAFileDamaged) return cannotCompareText;
    const isNothingMissing = missingWrites === '';
    return isNothingMissing ? null : `${source} has ${missingWrites} of ${databaseName} that ${survivor} lacks`;
  },
});

/**
 * Describes what only the source's file has, e.g. `3 transactions`. Returns an empty string if there is nothing, and
 * null if a file is damaged.
 */
export function describeMissingFileWrites(survivorFile: Buffer, sourceFile: Buffer): string | null {
  try {
    const [missingCount, noun] = isClusteredFile(sourceFile)
      ? [countMissingEntries(survivorFile, sourceFile), 'transaction']
      : [countMissingRows(survivorFile, sourceFile), 'row'];
    return missingCount === 0 ? '' : `${missingCount} ${plural(missingCount, noun, `${noun}s`)}`;
  } catch (error) {
    if (error instanceof UnreadableFile || v.isValiError(error)) return null;
    throw error;
  }
}

/**
 * Counts the Raft log entries that only the source's file has. Entries with the same index and term are identical. If
 * the survivor has a later term at an index, the source's entry was never acknowledged, and does not count.
 */
function countMissingEntries(survivorFile: Buffer, sourceFile: Buffer): number {
  const [survivorLog, sourceLog] = [parseRaftLog(survivorFile), parseRaftLog(sourceFile)];
  // A log starts with one element for its snapshot, and has no gaps. So with a snapshot at index 40, entry 42 is at
  // position 2.
  const survivorSnapshotIndex = survivorLog[0]?.index ?? 0;
  const sourceSnapshotIndex = sourceLog[0]?.index ?? 0;
  const lastSurvivorIndex = survivorLog.at(-1)?.index ?? 0;
  // The entries that the source has already compacted into its snapshot, and that the survivor has never received.
  const missingInSnapshot = Math.max(0, sourceSnapshotIndex - lastSurvivorIndex);
  const missingEntries = sourceLog.slice(1).filter(({ index, term, data }) => {
    const isAfterSurvivorSnapshot = index > survivorSnapshotIndex;
    const survivorEntry = survivorLog[index - survivorSnapshotIndex];
    const isAbsentOrOlderOnSurvivor = term > (survivorEntry?.term ?? -1);
    const isWrite = data !== undefined;
    return isWrite && isAfterSurvivorSnapshot && isAbsentOrOlderOnSurvivor;
  });
  return missingInSnapshot + missingEntries.length;
}

/**
 * Counts the rows that the survivor lacks, for a standalone file, which has no Raft log. A row that is absent always
 * counts. A row with other values only counts if the source's file was written later.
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
