import { decompressLz4 } from './lz4.ts';
import type { RaftLog } from './raft-log.ts';

/** The pages of an SQLite database, by their number. */
export type SqlitePages = ReadonlyMap<number, Buffer>;

/** The type of a Raft log entry that holds a dqlite command. */
const commandEntryType = 1;
/** The type of the dqlite command that carries changed pages. No other command changes pages. */
const framesCommandType = 2;
/**
 * The sizes of the header of SQLite's write-ahead log (WAL), and of the header of each frame in it. A frame holds one
 * page.
 */
const walHeaderBytes = 32;
const walFrameHeaderBytes = 24;

/**
 * Rebuilds the pages of LXD's SQLite database by replaying its Raft log up to and including `lastIndex`. If the Raft
 * snapshot is later than that, returns the state of the snapshot. LXD has one database, and each transaction is one
 * entry with the pages that it changed (src/command.h and src/fsm.c of dqlite 1.11 and cowsql 1.15).
 * @throws RangeError if an entry is missing or has an unknown format
 */
export function replayRaftLog({ snapshot, entries }: RaftLog, lastIndex: number): SqlitePages {
  const pages = snapshot === null ? new Map<number, Buffer>() : readSnapshotPages(decompressLz4(snapshot.data));
  for (let entryIndex = (snapshot?.index ?? 0) + 1; entryIndex <= lastIndex; entryIndex++) {
    const entry = entries.get(entryIndex);
    if (entry === undefined) throw new RangeError(`entry ${entryIndex} is missing`);
    const { type, data } = entry;
    // The second byte of a command is its type.
    const isFramesCommand = type === commandEntryType && data.readUInt8(1) === framesCommandType;
    if (!isFramesCommand) continue;
    // Skip the command's header (8 bytes), the name of the database, and the transaction metadata (16 bytes).
    const framesOffset = skipString(data, 8) + 16;
    // The frames have a header of 8 bytes, which begins with the number of pages (4 bytes) and the size of a page (2).
    // All page numbers follow (8 bytes each), and then the contents of all pages.
    const pageCount = data.readUInt32LE(framesOffset);
    const pageBytes = data.readUInt16LE(framesOffset + 4);
    const pageNumbersOffset = framesOffset + 8;
    const contentsOffset = pageNumbersOffset + 8 * pageCount;
    for (let pageIndex = 0; pageIndex < pageCount; pageIndex++) {
      const pageNumber = Number(data.readBigUInt64LE(pageNumbersOffset + 8 * pageIndex));
      const start = contentsOffset + pageIndex * pageBytes;
      pages.set(pageNumber, data.subarray(start, start + pageBytes));
    }
  }
  return pages;
}

/**
 * Extracts the pages from a dqlite snapshot. Its layout is: the format version and the number of databases (8 bytes
 * each), the database's name, the sizes of its main file and of its write-ahead log (8 bytes each), and the contents of
 * both files.
 */
function readSnapshotPages(data: Buffer): Map<number, Buffer> {
  const isOneDatabaseInFormat1 = data.readBigUInt64LE(0) === 1n && data.readBigUInt64LE(8) === 1n;
  if (!isOneDatabaseInFormat1) throw new RangeError('an unknown snapshot format');
  const sizesOffset = skipString(data, 16);
  const mainOffset = sizesOffset + 16;
  const walOffset = mainOffset + Number(data.readBigUInt64LE(sizesOffset));
  const walEnd = walOffset + Number(data.readBigUInt64LE(sizesOffset + 8));
  // SQLite stores the page size at byte 16 of the main file. The smallest valid size is 512.
  const pageBytes = data.readUInt16BE(mainOffset + 16);
  if (pageBytes < 512) throw new RangeError(`pages of ${pageBytes} bytes`);
  const pages = new Map<number, Buffer>();
  for (let offset = mainOffset; offset < walOffset; offset += pageBytes)
    pages.set(pages.size + 1, data.subarray(offset, offset + pageBytes));
  // The pages in the WAL are newer than those in the main file. The header of each frame begins with the page number.
  for (let offset = walOffset + walHeaderBytes; offset < walEnd; offset += walFrameHeaderBytes + pageBytes) {
    const start = offset + walFrameHeaderBytes;
    pages.set(data.readUInt32BE(offset), data.subarray(start, start + pageBytes));
  }
  return pages;
}

/**
 * Returns the offset after the string at `start`. Strings end with a zero byte and are padded to a multiple of 8 bytes.
 */
const skipString = (data: Buffer, start: number) => start + Math.ceil((data.indexOf(0, start) + 1 - start) / 8) * 8;
