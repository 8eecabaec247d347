import { uncompressed } from './lz4.ts';
import type { RaftLog } from './raft-log.ts';

/** The pages of an SQLite database, by their number. */
export type Pages = ReadonlyMap<number, Buffer>;

/**
 * The database after the entry with this index, or at the log's snapshot if that is later. LXD has one database, and
 * each of its transactions is one entry with the pages that it changed (src/command.h and src/fsm.c of dqlite 1.11 and
 * cowsql 1.15).
 * @throws RangeError if an entry is missing or has another format
 */
export function pagesAt({ snapshot, entries }: RaftLog, index: number): Pages {
  const pages = snapshot === null ? new Map<number, Buffer>() : snapshotPages(uncompressed(snapshot.data));
  for (let at = (snapshot?.index ?? 0) + 1; at <= index; at++) {
    const entry = entries.get(at);
    if (entry === undefined) throw new RangeError(`entry ${at} is missing`);
    const { type, data } = entry;
    if (type !== 1 || data.readUInt8(1) !== 2) continue;
    // After the name of the database: 16 bytes about the transaction.
    const frames = afterText(data, 8) + 16;
    const [count, size] = [data.readUInt32LE(frames), data.readUInt16LE(frames + 4)];
    for (let n = 0, start = frames + 8 + 8 * count; n < count; n++, start += size)
      pages.set(Number(data.readBigUInt64LE(frames + 8 + 8 * n)), data.subarray(start, start + size));
  }
  return pages;
}

/**
 * The format and the number of databases; then its name, the sizes of its file and of its write-ahead log, and both of
 * them.
 */
function snapshotPages(data: Buffer): Map<number, Buffer> {
  if (data.readBigUInt64LE(0) !== 1n || data.readBigUInt64LE(8) !== 1n)
    throw new RangeError('an unknown snapshot format');
  const sizes = afterText(data, 16);
  const main = sizes + 16;
  const wal = main + Number(data.readBigUInt64LE(sizes));
  const end = wal + Number(data.readBigUInt64LE(sizes + 8));
  const size = data.readUInt16BE(main + 16);
  if (size < 512) throw new RangeError(`pages of ${size} bytes`);
  const pages = new Map<number, Buffer>();
  for (let at = main; at < wal; at += size) pages.set(pages.size + 1, data.subarray(at, at + size));
  for (let at = wal + 32; at < end; at += 24 + size)
    pages.set(data.readUInt32BE(at), data.subarray(at + 24, at + 24 + size));
  return pages;
}

/** A text ends with a zero byte, and is padded to whole words. */
const afterText = (data: Buffer, start: number) => start + Math.ceil((data.indexOf(0, start) + 1 - start) / 8) * 8;
