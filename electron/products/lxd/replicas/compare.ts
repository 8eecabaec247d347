import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { haveSameLogPrefix, findEntryTerm, listVotersAtIndex, type RaftLog } from './raft-log.ts';
import { replayRaftLog } from './replay.ts';
import { readSqliteTables, type SqliteRow, type SqliteTables } from './tables.ts';

/** One node's replica of the dqlite database, as read from its disk. */
export interface DqliteReplica {
  readonly node: string;
  readonly log: RaftLog;
}

/** The replicas that are compared before a quorum recovery. */
export interface DqliteReplicaSet {
  /** The replica that the recovery keeps. */
  readonly survivor: DqliteReplica;
  readonly others: readonly DqliteReplica[];
  /** The nodes that may have a replica, but whose files cannot be read. */
  readonly unreadable: readonly string[];
  /** Returns the lab node with this Raft address, or null if there is none. */
  readonly findNode: (address: string) => string | null;
}

/** What a quorum recovery on the survivor would lose. */
export interface DqliteComparison {
  /** The nodes that have acknowledged writes that the survivor lacks. */
  readonly nodesAhead: readonly string[];
  /** A description of the missing writes, e.g. `2 rows of profiles (a, b)`, or null if there are none. */
  readonly missingWrites: string | null;
  /**
   * The unreadable voters that may have acknowledged writes which no other node has. That is only possible if the
   * voters that were not read form a majority; otherwise the list is empty.
   */
  readonly uncertainNodes: readonly string[];
  /** The contents of the database after the last acknowledged write. */
  readonly tables: SqliteTables;
}

/**
 * Finds the acknowledged writes that a quorum recovery would lose. Such a recovery keeps the replica of one node, the
 * survivor, and discards all others.
 * 1. The most up-to-date Raft log is the reference. It shows the last entry that may have been acknowledged.
 * 2. The tables are rebuilt as of that entry, and as of the last entry that the survivor shares with the reference.
 * 3. Both states are compared, because the missing entries may only be heartbeats, which are no loss.
 * 4. If the voters whose replicas were not read form a majority, they are reported as uncertain.
 * @throws RangeError if a replica has an unknown format
 */
export function compareDqliteReplicas(replicaSet: DqliteReplicaSet): DqliteComparison {
  const { survivor, others, unreadable, findNode } = replicaSet;
  const getLastTerm = (replica: DqliteReplica) => findEntryTerm(replica.log, replica.log.last) ?? 0;
  // The reference is the most up-to-date log by Raft's rule: the highest last term, then the highest index.
  const [mostUpToDate = survivor] = [survivor, ...others].toSorted(
    (a, b) => getLastTerm(b) - getLastTerm(a) || b.log.last - a.log.last,
  );
  const referenceLog = mostUpToDate.log;
  const acknowledgedIndex = findLastAcknowledgedIndex(referenceLog, replicaSet);
  const tables = readSqliteTables(replayRaftLog(referenceLog, acknowledgedIndex));
  let commonIndex = Math.min(acknowledgedIndex, survivor.log.last);
  while (commonIndex > 0 && !haveSameLogPrefix(survivor.log, referenceLog, commonIndex)) commonIndex--;
  const missingWrites =
    commonIndex === acknowledgedIndex
      ? null
      : describeDifference(tables, readSqliteTables(replayRaftLog(survivor.log, commonIndex)));
  const voters = listVotersAtIndex(referenceLog, referenceLog.last);
  const isRead = (address: string) => [survivor, ...others].some(({ node }) => node === findNode(address));
  const unreadVoterAddresses = voters.filter((address) => !isRead(address));
  const areUnreadVotersMajority = unreadVoterAddresses.length * 2 > voters.length;
  return {
    nodesAhead:
      missingWrites === null
        ? []
        : others.filter((one) => haveSameLogPrefix(one.log, referenceLog, acknowledgedIndex)).map(({ node }) => node),
    missingWrites,
    uncertainNodes: areUnreadVotersMajority
      ? unreadable.filter((node) => unreadVoterAddresses.map(findNode).includes(node))
      : [],
    tables,
  };
}

/**
 * Returns the index of the last entry of `log` that may have been acknowledged, i.e. that a majority of the voters has.
 * A voter whose replica was not read is assumed to have had the entry.
 */
function findLastAcknowledgedIndex(log: RaftLog, { survivor, others, findNode }: DqliteReplicaSet): number {
  const snapshotIndex = log.snapshot?.index ?? 0;
  for (let index = log.last; index > snapshotIndex; index--) {
    const voters = listVotersAtIndex(log, index);
    const holders = voters.filter((address) => {
      const replica = [survivor, ...others].find(({ node }) => node === findNode(address));
      return replica === undefined || haveSameLogPrefix(replica.log, log, index);
    });
    if (holders.length * 2 > voters.length) return index;
  }
  return snapshotIndex;
}

/** The tables and the column that the daemons rewrite by themselves. Differences in them are no loss. */
const bookkeeping = { tables: ['warnings', 'operations', 'sqlite_sequence'], column: 'heartbeat' };

/**
 * Describes the rows that were added, changed or deleted between two states of the database, or returns null if there
 * are none.
 */
function describeDifference(newer: SqliteTables, older: SqliteTables): string | null {
  const serialise = (row: SqliteRow | undefined) =>
    JSON.stringify(row, (key, value: unknown) => (key === bookkeeping.column ? undefined : value));
  const parts = [...new Set([...newer.keys(), ...older.keys()])]
    .filter((table) => !bookkeeping.tables.includes(table))
    .toSorted()
    .flatMap((table) => {
      const [newRows, oldRows] = [newer.get(table), older.get(table)];
      const rowIds = new Set([...(newRows?.keys() ?? []), ...(oldRows?.keys() ?? [])]);
      const changedRows = [...rowIds]
        .filter((id) => serialise(newRows?.get(id)) !== serialise(oldRows?.get(id)))
        .map((id) => newRows?.get(id) ?? oldRows?.get(id) ?? {});
      const names = changedRows.flatMap((row) => row['name'] ?? row['key'] ?? []);
      return changedRows.length === 0
        ? []
        : [`${changedRows.length} ${plural(changedRows.length, 'row', 'rows')} of ${table}${formatSampleNames(names)}`];
    });
  return parts.length === 0 ? null : formatList(parts);
}

/**
 * Describes the instances and custom volumes of a member, or returns null if it has none.
 * @param isMember selects the member's row in the table `nodes`
 */
export function describeMemberLocalData(tables: SqliteTables, isMember: (row: SqliteRow) => boolean): string | null {
  const [memberId] = [...(tables.get('nodes') ?? [])].find(([, row]) => isMember(row)) ?? [];
  const listMemberRows = (table: string) =>
    [...(tables.get(table)?.values() ?? [])].filter((row) => row['node_id'] === String(memberId));
  const rowsByKind = {
    instance: listMemberRows('instances'),
    // Type 2 is a custom volume.
    volume: listMemberRows('storage_volumes').filter(({ type }) => type === '2'),
  };
  const parts = Object.entries(rowsByKind)
    .filter(([, rows]) => rows.length > 0)
    .map(
      ([kind, rows]) =>
        `${rows.length} ${plural(rows.length, kind, `${kind}s`)}${formatSampleNames(rows.flatMap(({ name }) => name ?? []))}`,
    );
  return parts.length === 0 ? null : formatList(parts);
}

/** Formats up to five distinct names in parentheses. */
function formatSampleNames(allNames: readonly string[]): string {
  const names = [...new Set(allNames)];
  if (names.length === 0) return '';
  const shownNames = names.length > 5 ? [...names.slice(0, 5), '…'] : names;
  return ` (${shownNames.join(', ')})`;
}
