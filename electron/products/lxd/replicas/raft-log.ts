/** An entry of the Raft log. */
export interface RaftLogEntry {
  readonly term: number;
  /** The entry's type. 1: a dqlite command. 2: a barrier. 3: a configuration change, i.e. a new list of servers. */
  readonly type: number;
  readonly data: Buffer;
}

/** A Raft snapshot: the state up to an index. The log entries that it covers may have been deleted. */
export interface RaftSnapshot {
  readonly term: number;
  readonly index: number;
  /** The Raft configuration, encoded as in a configuration entry. */
  readonly servers: Buffer;
  readonly data: Buffer;
}

/** Everything that one dqlite or cowsql server has on its disk: its newest snapshot and its log. */
export interface RaftLog {
  readonly snapshot: RaftSnapshot | null;
  /** The log entries by their index. */
  readonly entries: ReadonlyMap<number, RaftLogEntry>;
  /** The index of the last entry, or 0 if there is none. */
  readonly last: number;
}

/**
 * Parses the files in a dqlite server's data directory (src/uv_segment.c and uv_snapshot.c of raft 0.15 and 0.22):
 * closed segments `FIRST-LAST`, open segments `open-N` that continue them, and `snapshot-TERM-INDEX-TIME` with its
 * `.meta`.
 * @throws RangeError if a file has an unknown format
 */
export function readRaftLog(files: ReadonlyMap<string, Uint8Array>): RaftLog {
  const listFilesMatching = (pattern: RegExp) =>
    [...files].flatMap(([name, bytes]) => {
      const [, first, second] = pattern.exec(name) ?? [];
      return first === undefined ? [] : [{ name, first: Number(first), second: Number(second), data: toBuffer(bytes) }];
    });
  const [newest] = listFilesMatching(/^snapshot-(\d+)-(\d+)-\d+$/)
    .filter(({ name }) => files.has(`${name}.meta`))
    .toSorted((a, b) => b.second - a.second);
  const snapshot = newest && {
    term: newest.first,
    index: newest.second,
    servers: toBuffer(files.get(`${newest.name}.meta`) ?? new Uint8Array()).subarray(32),
    data: newest.data,
  };
  const entries = new Map<number, RaftLogEntry>();
  let last = snapshot?.index ?? 0;
  for (const { name, first, second, data } of listFilesMatching(/^(\d+)-(\d+)$/).toSorted(
    (a, b) => a.first - b.first,
  )) {
    const segmentEntries = readSegment(data).slice(0, second - first + 1);
    if (first + segmentEntries.length <= second) throw new RangeError(`${name} lacks entries`);
    segmentEntries.forEach((entry, position) => entries.set(first + position, entry));
    last = second;
  }
  for (const { data } of listFilesMatching(/^open-(\d+)$/).toSorted((a, b) => a.first - b.first))
    for (const entry of readSegment(data)) entries.set(++last, entry);
  return { snapshot: snapshot ?? null, entries, last: Math.max(last, snapshot?.index ?? 0) };
}

/**
 * Returns the term of the entry at this index, or undefined if the log does not have the entry or has compacted it into
 * its snapshot.
 */
export const findEntryTerm = ({ entries, snapshot }: RaftLog, index: number): number | undefined =>
  entries.get(index)?.term ?? (index === snapshot?.index ? snapshot.term : undefined);

/**
 * Whether both logs are identical up to this index, which Raft guarantees if their terms at the index match. A
 * compacted entry counts as a match, because snapshots only contain committed entries.
 */
export function haveSameLogPrefix(a: RaftLog, b: RaftLog, index: number): boolean {
  if (index > a.last || index > b.last) return false;
  const [termA, termB] = [findEntryTerm(a, index), findEntryTerm(b, index)];
  return termA === undefined || termB === undefined || termA === termB;
}

/**
 * Returns the addresses of the voters in the configuration that was in effect at this index, which must not be before
 * the snapshot.
 */
export function listVotersAtIndex({ entries, snapshot }: RaftLog, index: number): readonly string[] {
  for (let entryIndex = index; entryIndex > (snapshot?.index ?? 0); entryIndex--) {
    const entry = entries.get(entryIndex);
    if (entry?.type === 3) return readVoters(entry.data);
  }
  return snapshot === null ? [] : readVoters(snapshot.servers);
}

/**
 * Parses a Raft configuration and returns the addresses of its voters. The format is a version byte and the number of
 * servers, then for each server its ID, its address and a role byte (1 for a voter).
 */
function readVoters(data: Buffer): readonly string[] {
  let offset = 9;
  return Array.from({ length: Number(data.readBigUInt64LE(1)) }).flatMap(() => {
    const end = data.indexOf(0, offset + 8);
    const address = data.toString('utf8', offset + 8, end);
    offset = end + 2;
    return data.readUInt8(end + 1) === 1 ? [address] : [];
  });
}

/**
 * Parses a segment file: a format version, then batches. Each batch has two checksums, the number of entries, a 16-byte
 * header for each entry, and the entries' data. The rest of an open segment is zeros.
 */
function readSegment(data: Buffer): readonly RaftLogEntry[] {
  const format = data.length < 8 ? 0n : data.readBigUInt64LE(0);
  if (format > 1n) throw new RangeError(`a segment of format ${format}`);
  const entries: RaftLogEntry[] = [];
  for (let offset = 8; offset + 16 <= data.length;) {
    const count = Number(data.readBigUInt64LE(offset + 8));
    if (count === 0) break;
    let dataOffset = offset + 16 + 16 * count;
    for (let headerOffset = offset + 16; headerOffset < offset + 16 + 16 * count; headerOffset += 16) {
      const size = data.readUInt32LE(headerOffset + 12);
      if (dataOffset + size > data.length) throw new RangeError('an entry that is longer than its segment');
      entries.push({
        term: Number(data.readBigUInt64LE(headerOffset)),
        type: data.readUInt8(headerOffset + 8),
        data: data.subarray(dataOffset, dataOffset + size),
      });
      dataOffset += Math.ceil(size / 8) * 8;
    }
    offset = dataOffset;
  }
  return entries;
}

const toBuffer = (bytes: Uint8Array) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
