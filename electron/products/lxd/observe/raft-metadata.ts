/** The election state that a dqlite server stores on disk. */
export interface RaftMetadata {
  readonly term: number;
  /** The Raft ID of the server that it voted for in this term, e.g. `2`, or null if it has not voted. */
  readonly vote: string | null;
}

/**
 * Reads the newer one of dqlite's files `metadata1` and `metadata2`, which it writes alternately. Each contains four
 * unsigned 64-bit numbers, little-endian: format (1), version, term, voted for (0: nobody), see src/raft/uv_metadata.c
 * of dqlite. A file that is being written is ignored.
 * @returns null if neither can be read
 */
export function readRaftMetadata(files: readonly (Uint8Array | null)[]): RaftMetadata | null {
  const parsed = files.flatMap((bytes) => {
    const completeFileBytes = 32;
    if (bytes?.length !== completeFileBytes) return [];
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const readField = (index: number) => view.getBigUint64(index * 8, /* littleEndian */ true);
    const hasKnownFormat = readField(0) === 1n;
    return hasKnownFormat ? [{ version: readField(1), term: Number(readField(2)), vote: readField(3) }] : [];
  });
  const newest = parsed.toSorted((a, b) => (a.version < b.version ? 1 : -1))[0];
  if (newest === undefined) return null;
  return { term: newest.term, vote: newest.vote === 0n ? null : String(newest.vote) };
}
