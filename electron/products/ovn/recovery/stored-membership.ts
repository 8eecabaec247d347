import * as v from 'valibot';
import type { MembershipOnDisk, StoredMembershipReader } from '../../../core/recipes/stored-membership.ts';
import { isClusteredFile, parseOvsdbRecords, UnreadableFile } from '../data/records.ts';

/** Maps the UUID of each server to its Raft address. */
const serversSchema = v.optional(v.record(v.string(), v.string()));
const headerSchema = v.object({
  server_id: v.string(),
  cluster_id: v.optional(v.string()),
  prev_servers: serversSchema,
});
const recordSchema = v.object({ index: v.optional(v.number()), servers: serversSchema });

/** Creates the reader of what a clustered ovsdb-server has stored about its cluster. */
export const createOvsdbMembershipReader =
  (getFilePath: (databaseId: string) => string): StoredMembershipReader =>
  async (_operator, { databaseId, replica: { node }, readBytes }) => {
    const bytes = await readBytes(getFilePath(databaseId));
    if (bytes === null) return 'none';
    return parseOvsdbMembership(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), node);
  };

/**
 * Finds the cluster's id and the last member list in the clustered database file of a node (ovsdb(5), up to Open
 * vSwitch 3.5). Like the server, it ignores a damaged record and all later ones. Ids are shortened as `cluster/status`
 * prints them.
 */
export function parseOvsdbMembership(file: Buffer, node: string): MembershipOnDisk | 'none' | 'unreadable' {
  if (!isClusteredFile(file)) return 'none';
  const records = parseIntactRecords(file);
  const first: unknown = records.next().value;
  if (!v.is(headerSchema, first)) return 'unreadable';
  let changes: readonly v.InferOutput<typeof recordSchema>[] = [];
  for (const record of records) {
    if (!v.is(recordSchema, record) || record.index === undefined) continue;
    const { index, servers } = record;
    // A new leader overwrites the entries that were never committed.
    changes = changes.filter((change) => (change.index ?? 0) < index);
    if (servers !== undefined) changes = [...changes, record];
  }
  // A file from `join-cluster` has no list until its server has joined.
  const servers = changes.at(-1)?.servers ?? first.prev_servers;
  if (servers === undefined) return 'none';
  return {
    clusterId: first.cluster_id?.slice(0, 4) ?? null,
    servers: Object.entries(servers).map(([id, address]) => ({
      id: id.slice(0, 4),
      address,
      ...(id === first.server_id ? { node } : {}),
    })),
  };
}

/** Yields one record at a time, because the log has some for every write since it was last compacted. */
function* parseIntactRecords(file: Buffer): Generator<unknown> {
  try {
    yield* parseOvsdbRecords(file);
  } catch (error) {
    if (!(error instanceof UnreadableFile)) throw error;
  }
}
