/** An entry of the Raft log. */
export interface Entry {
  readonly term: number;
  /** 1: a command of dqlite. 2: a barrier. 3: a new list of servers. */
  readonly type: number;
  readonly data: Buffer;
}

/** The state up to an index, whose entries may be gone. */
export interface Snapshot {
  readonly term: number;
  readonly index: number;
  /** The list of servers, encoded as in an entry. */
  readonly servers: Buffer;
  readonly data: Buffer;
}

/** All that one server of dqlite or cowsql has on its disk. */
export interface RaftLog {
  readonly snapshot: Snapshot | null;
  /** By index. */
  readonly entries: ReadonlyMap<number, Entry>;
  /** The index of its last entry; 0 if it has none. */
  readonly last: number;
}

/**
 * Reads the folder of a server (src/uv_segment.c and uv_snapshot.c of raft 0.15 and 0.22): segments `FIRST-LAST`,
 * segments `open-N` that continue them, and `snapshot-TERM-INDEX-TIME` with its `.meta`.
 * @throws RangeError if a file has another format
 */
export function readRaftLog(files: ReadonlyMap<string, Uint8Array>): RaftLog {
  const named = (pattern: RegExp) =>
    [...files].flatMap(([name, bytes]) => {
      const [, first, second] = pattern.exec(name) ?? [];
      return first === undefined ? [] : [{ name, first: Number(first), second: Number(second), data: bufferOf(bytes) }];
    });
  const [newest] = named(/^snapshot-(\d+)-(\d+)-\d+$/)
    .filter(({ name }) => files.has(`${name}.meta`))
    .toSorted((a, b) => b.second - a.second);
  const snapshot = newest && {
    term: newest.first,
    index: newest.second,
    servers: bufferOf(files.get(`${newest.name}.meta`) ?? new Uint8Array()).subarray(32),
    data: newest.data,
  };
  const entries = new Map<number, Entry>();
  let last = snapshot?.index ?? 0;
  for (const { name, first, second, data } of named(/^(\d+)-(\d+)$/).toSorted((a, b) => a.first - b.first)) {
    const read = readSegment(data).slice(0, second - first + 1);
    if (first + read.length <= second) throw new RangeError(`${name} lacks entries`);
    read.forEach((entry, at) => entries.set(first + at, entry));
    last = second;
  }
  for (const { data } of named(/^open-(\d+)$/).toSorted((a, b) => a.first - b.first))
    for (const entry of readSegment(data)) entries.set(++last, entry);
  return { snapshot: snapshot ?? null, entries, last: Math.max(last, snapshot?.index ?? 0) };
}

/** The term of an entry. Undefined if the log does not have it, or only within its snapshot. */
export const termAt = ({ entries, snapshot }: RaftLog, index: number): number | undefined =>
  entries.get(index)?.term ?? (index === snapshot?.index ? snapshot.term : undefined);

/**
 * Whether both logs are the same up to an index. A snapshot only has committed entries, which are the same everywhere.
 */
export function agreeAt(a: RaftLog, b: RaftLog, index: number): boolean {
  if (index > a.last || index > b.last) return false;
  const [one, other] = [termAt(a, index), termAt(b, index)];
  return one === undefined || other === undefined || one === other;
}

/** The addresses of the servers that voted at an index, which must not be before the snapshot. */
export function votersAt({ entries, snapshot }: RaftLog, index: number): readonly string[] {
  for (let at = index; at > (snapshot?.index ?? 0); at--) {
    const entry = entries.get(at);
    if (entry?.type === 3) return readVoters(entry.data);
  }
  return snapshot === null ? [] : readVoters(snapshot.servers);
}

/** A byte for the format and the number of servers; then for each its id, its address and a byte for its role. */
function readVoters(data: Buffer): readonly string[] {
  let at = 9;
  return Array.from({ length: Number(data.readBigUInt64LE(1)) }).flatMap(() => {
    const end = data.indexOf(0, at + 8);
    const address = data.toString('utf8', at + 8, end);
    at = end + 2;
    return data.readUInt8(end + 1) === 1 ? [address] : [];
  });
}

/**
 * The format, then batches: two checksums, the number of entries, 16 bytes about each, and their data. The rest of an
 * open segment is zeros.
 */
function readSegment(data: Buffer): readonly Entry[] {
  const format = data.length < 8 ? 0n : data.readBigUInt64LE(0);
  if (format > 1n) throw new RangeError(`a segment of format ${format}`);
  const entries: Entry[] = [];
  for (let at = 8; at + 16 <= data.length;) {
    const count = Number(data.readBigUInt64LE(at + 8));
    if (count === 0) break;
    let body = at + 16 + 16 * count;
    for (let head = at + 16; head < at + 16 + 16 * count; head += 16) {
      const size = data.readUInt32LE(head + 12);
      if (body + size > data.length) throw new RangeError('an entry that is longer than its segment');
      entries.push({
        term: Number(data.readBigUInt64LE(head)),
        type: data.readUInt8(head + 8),
        data: data.subarray(body, body + size),
      });
      body += Math.ceil(size / 8) * 8;
    }
    at = body;
  }
  return entries;
}

const bufferOf = (bytes: Uint8Array) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
