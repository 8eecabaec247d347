import type { RaftNode } from '../observe/raft-node.ts';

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
  readonly configuration: Buffer;
  readonly data: Buffer;
}

/** Everything that one dqlite or cowsql server has on its disk: its newest snapshot and its log. */
export interface RaftLog {
  readonly snapshot: RaftSnapshot | null;
  /** The log entries by their index. */
  readonly entries: ReadonlyMap<number, RaftLogEntry>;
  /** The index of the last entry, or 0 if there is none. */
  readonly lastIndex: number;
}

/**
 * Reads the Raft log from the files in a dqlite server's data directory (src/uv_segment.c and uv_snapshot.c of raft
 * 0.15 and 0.22). A segment is a file with consecutive log entries. The files are read in this order:
 * 1. the newest snapshot, `snapshot-TERM-INDEX-TIME`, with its `.meta` file;
 * 2. the closed segments, `FIRST-LAST`, which are named after the indexes of their entries;
 * 3. the open segments, `open-N`, which continue the log after the closed ones.
 * @throws RangeError if a file has an unknown format
 */
export function readRaftLog(files: ReadonlyMap<string, Uint8Array>): RaftLog {
  // `firstNumber` and `secondNumber` are what the pattern captures from the file name.
  const listFilesMatching = (pattern: RegExp) =>
    [...files].flatMap(([name, bytes]) => {
      const [, firstCapture, secondCapture] = pattern.exec(name) ?? [];
      if (firstCapture === undefined) return [];
      return [{ name, firstNumber: Number(firstCapture), secondNumber: Number(secondCapture), data: toBuffer(bytes) }];
    });
  const [newestSnapshot] = listFilesMatching(/^snapshot-(\d+)-(\d+)-\d+$/)
    .filter(({ name }) => files.has(`${name}.meta`))
    .map(({ name, firstNumber: term, secondNumber: index, data }) => ({ name, term, index, data }))
    .toSorted((a, b) => b.index - a.index);
  const snapshot = newestSnapshot && {
    term: newestSnapshot.term,
    index: newestSnapshot.index,
    configuration: toBuffer(files.get(`${newestSnapshot.name}.meta`) ?? new Uint8Array()).subarray(
      snapshotMetaHeaderBytes,
    ),
    data: newestSnapshot.data,
  };

  const entries = new Map<number, RaftLogEntry>();
  let lastReadIndex = snapshot?.index ?? 0;
  const closedSegments = listFilesMatching(/^(\d+)-(\d+)$/).toSorted((a, b) => a.firstNumber - b.firstNumber);
  for (const { name, firstNumber: firstIndex, secondNumber: lastIndex, data } of closedSegments) {
    const segmentEntries = readSegment(data).slice(0, lastIndex - firstIndex + 1);
    const isTruncated = firstIndex + segmentEntries.length <= lastIndex;
    if (isTruncated) throw new RangeError(`${name} lacks entries`);
    segmentEntries.forEach((entry, position) => entries.set(firstIndex + position, entry));
    lastReadIndex = lastIndex;
  }
  const openSegments = listFilesMatching(/^open-(\d+)$/).toSorted((a, b) => a.firstNumber - b.firstNumber);
  for (const { data } of openSegments)
    for (const entry of readSegment(data)) {
      lastReadIndex++;
      entries.set(lastReadIndex, entry);
    }
  return { snapshot: snapshot ?? null, entries, lastIndex: Math.max(lastReadIndex, snapshot?.index ?? 0) };
}

/**
 * Returns the term of the entry at this index. Undefined if the log does not have the entry, or if the snapshot has
 * replaced it. Of the entries in a snapshot, only the last one has a known term.
 */
export const findEntryTerm = ({ entries, snapshot }: RaftLog, index: number): number | undefined =>
  entries.get(index)?.term ?? (index === snapshot?.index ? snapshot.term : undefined);

/**
 * Whether both logs are identical up to this index, which Raft guarantees if their terms at the index match. A
 * compacted entry counts as a match, because snapshots only contain committed entries.
 */
export function haveSameLogPrefix(a: RaftLog, b: RaftLog, index: number): boolean {
  if (index > a.lastIndex || index > b.lastIndex) return false;
  const [termA, termB] = [findEntryTerm(a, index), findEntryTerm(b, index)];
  const isCompacted = termA === undefined || termB === undefined;
  return isCompacted || termA === termB;
}

/** Returns the servers of the configuration that was in effect at this index, which must not be before the snapshot. */
export function listServersAtIndex({ entries, snapshot }: RaftLog, index: number): readonly RaftNode[] {
  for (let entryIndex = index; entryIndex > (snapshot?.index ?? 0); entryIndex--) {
    const entry = entries.get(entryIndex);
    if (entry?.type === configurationEntryType) return readServers(entry.data);
  }
  return snapshot === null ? [] : readServers(snapshot.configuration);
}

/** Returns the addresses of the voters among {@link listServersAtIndex}. */
export const listVotersAtIndex = (log: RaftLog, index: number): readonly string[] =>
  listServersAtIndex(log, index).flatMap(({ address, role }) => (role === 'voter' ? [address] : []));

/**
 * Parses a Raft configuration. It starts with a version (1 byte) and the number of servers (8 bytes). Each server then
 * has an ID (8 bytes), an address that ends with a zero byte, and a role (1 byte).
 */
function readServers(data: Buffer): readonly RaftNode[] {
  const serverCount = Number(data.readBigUInt64LE(1));
  let serverOffset = 1 + 8;
  return Array.from({ length: serverCount }, () => {
    const id = String(data.readBigUInt64LE(serverOffset));
    const addressStart = serverOffset + 8;
    const addressEnd = data.indexOf(0, addressStart);
    const roleOffset = addressEnd + 1;
    serverOffset = roleOffset + 1;
    const role = storedRoles[data.readUInt8(roleOffset)] ?? 'spare';
    return { id, address: data.toString('utf8', addressStart, addressEnd), role };
  });
}

/**
 * Parses a segment file: a format version (8 bytes), then batches of entries. A batch consists of:
 * - a batch header: two checksums (8 bytes) and the number of entries (8);
 * - a header for each entry: its term (8 bytes), type (1), padding (3) and size (4);
 * - the data of each entry, padded to a multiple of 8 bytes.
 */
function readSegment(data: Buffer): readonly RaftLogEntry[] {
  // The known format is 1. A segment that has not been written yet has 0.
  const format = data.length < 8 ? 0n : data.readBigUInt64LE(0);
  if (format > 1n) throw new RangeError(`a segment of format ${format}`);
  const entries: RaftLogEntry[] = [];
  let offset = 8;
  while (offset + batchHeaderBytes <= data.length) {
    const entryCount = Number(data.readBigUInt64LE(offset + 8));
    // The unused rest of an open segment is zeros.
    if (entryCount === 0) break;
    const headersStart = offset + batchHeaderBytes;
    const headersEnd = headersStart + entryHeaderBytes * entryCount;
    let dataOffset = headersEnd;
    for (let headerOffset = headersStart; headerOffset < headersEnd; headerOffset += entryHeaderBytes) {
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

const configurationEntryType = 3;
/** The roles by their number in a configuration, which differs from their number in dqlite's protocol. */
const storedRoles = ['stand-by', 'voter', 'spare'];
const batchHeaderBytes = 16;
const entryHeaderBytes = 16;
/** In the `.meta` file of a snapshot, the Raft configuration follows a header of this size. */
const snapshotMetaHeaderBytes = 32;

const toBuffer = (bytes: Uint8Array) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
