import { decompressLz4 } from './lz4.ts';
import type { RaftLog } from './raft-log.ts';

/** The pages of an SQLite database, by their number. */
export type SqlitePages = ReadonlyMap<number, Buffer>;

/**
 * Rebuilds the pages of LXD's SQLite database by replaying its Raft log up to and including this index. If the log's
 * snapshot is later, returns the state of the snapshot. LXD has one database, and each transaction is one entry with
 * the pages that it changed (src/command.h and src/fsm.c of dqlite 1.11 and cowsql 1.15).
 * @throws RangeError if an entry is missing or has an unknown format
 */
export function replayRaftLog({ snapshot, entries }: RaftLog, index: number): SqlitePages {
  const pages = snapshot === null ? new Map<number, Buffer>() : readSnapshotPages(decompressLz4(snapshot.data));
  for (let at = (snapshot?.index ?? 0) + 1; at <= index; at++) {
    const entry = entries.get(at);
    if (entry === undefined) throw new RangeError(`entry ${at} is missing`);
    const { type, data } = entry;
    // Only dqlite commands (entry type 1) that carry WAL frames (command type 2) change pages.
    if (type !== 1 || data.readUInt8(1) !== 2) continue;
    // Skip the name of the database and the 16 bytes of transaction metadata that follow it.
    const framesOffset = skipString(data, 8) + 16;
    const [count, pageBytes] = [data.readUInt32LE(framesOffset), data.readUInt16LE(framesOffset + 4)];
    for (let n = 0, start = framesOffset + 8 + 8 * count; n < count; n++, start += pageBytes)
      pages.set(Number(data.readBigUInt64LE(framesOffset + 8 + 8 * n)), data.subarray(start, start + pageBytes));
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
  const pageBytes = data.readUInt16BE(mainOffset + 16);
  if (pageBytes < 512) throw new RangeError(`pages of ${pageBytes} bytes`);
  const pages = new Map<number, Buffer>();
  for (let at = mainOffset; at < walOffset; at += pageBytes)
    pages.set(pages.size + 1, data.subarray(at, at + pageBytes));
  for (let at = walOffset + 32; at < end; at += 24 + pageBytes)
    pages.set(data.readUInt32BE(at), data.subarray(at + 24, at + 24 + pageBytes));
  return pages;
}

/**
 * Returns the offset after the string at `start`. Strings end with a zero byte and are padded to a multiple of 8 bytes.
 */
const skipString = (data: Buffer, start: number) => start + Math.ceil((data.indexOf(0, start) + 1 - start) / 8) * 8;
