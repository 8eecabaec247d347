import { decompressLz4 } from './lz4.ts';
import type { RaftLog } from './raft-log.ts';

/** The pages of an SQLite database, by their number. */
export type SqlitePages = ReadonlyMap<number, Buffer>;

const commandEntryType = 1;
const framesCommandType = 2;
/** The sizes of the header of SQLite's write-ahead log, and of the header before each page in it. */
const walHeaderBytes = 32;
const walFrameHeaderBytes = 24;

/**
 * Rebuilds the pages of LXD's SQLite database by replaying its Raft log up to and including this index. If the log's
 * snapshot is later, returns the state of the snapshot. LXD has one database, and each transaction is one entry with
 * the pages that it changed (src/command.h and src/fsm.c of dqlite 1.11 and cowsql 1.15).
 * @throws RangeError if an entry is missing or has an unknown format
 */
export function replayRaftLog({ snapshot, entries }: RaftLog, index: number): SqlitePages {
  const pages = snapshot === null ? new Map<number, Buffer>() : readSnapshotPages(decompressLz4(snapshot.data));
  for (let entryIndex = (snapshot?.index ?? 0) + 1; entryIndex <= index; entryIndex++) {
    const entry = entries.get(entryIndex);
    if (entry === undefined) throw new RangeError(`entry ${entryIndex} is missing`);
    const { type, data } = entry;
    // Only dqlite commands that carry frames of the write-ahead log (WAL) change pages.
    if (type !== commandEntryType || data.readUInt8(1) !== framesCommandType) continue;
    // Skip the command's header (8 bytes), the name of the database, and the transaction metadata (16 bytes).
    const framesOffset = skipString(data, 8) + 16;
    // A header of 8 bytes is followed by all page numbers (8 bytes each), and then by all pages.
    const pageCount = data.readUInt32LE(framesOffset);
    const pageBytes = data.readUInt16LE(framesOffset + 4);
    const numbersOffset = framesOffset + 8;
    const contentsOffset = numbersOffset + 8 * pageCount;
    for (let n = 0; n < pageCount; n++) {
      const pageNumber = Number(data.readBigUInt64LE(numbersOffset + 8 * n));
      const start = contentsOffset + n * pageBytes;
      pages.set(pageNumber, data.subarray(start, start + pageBytes));
    }
  }
  return pages;
}

/**
 * Extracts the pages from a dqlite snapshot. It holds the format version and the number of databases, then the
 * database's name, the sizes of its main file and its write-ahead log, and the contents of both.
 */
function readSnapshotPages(data: Buffer): Map<number, Buffer> {
  if (data.readBigUInt64LE(0) !== 1n || data.readBigUInt64LE(8) !== 1n)
    throw new RangeError('an unknown snapshot format');
  const sizesOffset = skipString(data, 16);
  const mainOffset = sizesOffset + 16;
  const walOffset = mainOffset + Number(data.readBigUInt64LE(sizesOffset));
  const end = walOffset + Number(data.readBigUInt64LE(sizesOffset + 8));
  // SQLite stores the page size at byte 16 of the main file. The smallest valid size is 512.
  const pageBytes = data.readUInt16BE(mainOffset + 16);
  if (pageBytes < 512) throw new RangeError(`pages of ${pageBytes} bytes`);
  const pages = new Map<number, Buffer>();
  for (let at = mainOffset; at < walOffset; at += pageBytes)
    pages.set(pages.size + 1, data.subarray(at, at + pageBytes));
  // The pages in the write-ahead log are newer. The header of each frame begins with the page number.
  for (let at = walOffset + walHeaderBytes; at < end; at += walFrameHeaderBytes + pageBytes) {
    const start = at + walFrameHeaderBytes;
    pages.set(data.readUInt32BE(at), data.subarray(start, start + pageBytes));
  }
  return pages;
}

/**
 * Returns the offset after the string at `start`. Strings end with a zero byte and are padded to a multiple of 8 bytes.
 */
const skipString = (data: Buffer, start: number) => start + Math.ceil((data.indexOf(0, start) + 1 - start) / 8) * 8;
