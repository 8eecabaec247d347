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
  readonly otherReplicas: readonly DqliteReplica[];
  /** The nodes that may have a replica, but whose files cannot be read. */
  readonly unreadableNodes: readonly string[];
  /** Returns the lab node with this Raft address, or null if there is none. */
  readonly findNodeByAddress: (address: string) => string | null;
}

/** What a quorum recovery on the survivor would lose. */
export interface DqliteComparison {
  /** The nodes that have acknowledged writes that the survivor lacks. */
  readonly nodesAhead: readonly string[];
  /** A description of the missing writes, e.g. `2 rows of profiles (a, b)`, or null if there are none. */
  readonly missingWritesDescription: string | null;
  /** The unreadable nodes that may have acknowledged writes which no readable replica has. */
  readonly unreadableNodesMaybeAhead: readonly string[];
  /** The contents of the database after the last acknowledged write. */
  readonly tables: SqliteTables;
}

/**
 * Finds the acknowledged writes that a quorum recovery would lose. Such a recovery keeps the replica of one node, the
 * survivor, and discards all others.
 * 1. The most up-to-date Raft log is the reference. It shows the last entry that may have been acknowledged.
 * 2. The tables are rebuilt as of that entry, and as of the last entry that the survivor shares with the reference.
 * 3. Both states are compared, because the missing entries may only be heartbeats, which are no loss.
 * 4. Nodes whose files cannot be read are reported if they could have acknowledged further writes.
 * @throws RangeError if a replica has an unknown format
 */
export function compareDqliteReplicas(replicaSet: DqliteReplicaSet): DqliteComparison {
  const { survivor, otherReplicas } = replicaSet;
  const referenceLog = findMostUpToDateLog(replicaSet);
  const lastAcknowledgedIndex = findLastAcknowledgedIndex(referenceLog, replicaSet);
  const tables = readSqliteTables(replayRaftLog(referenceLog, lastAcknowledgedIndex));
  const lastCommonIndex = findLastCommonIndex(survivor.log, referenceLog, lastAcknowledgedIndex);
  const missingWrites =
    lastCommonIndex === lastAcknowledgedIndex
      ? null
      : describeDifference(tables, readSqliteTables(replayRaftLog(survivor.log, lastCommonIndex)));
  const hasAllAcknowledgedWrites = ({ log }: DqliteReplica) =>
    haveSameLogPrefix(log, referenceLog, lastAcknowledgedIndex);
  return {
    nodesAhead: missingWrites === null ? [] : otherReplicas.filter(hasAllAcknowledgedWrites).map(({ node }) => node),
    missingWritesDescription: missingWrites,
    unreadableNodesMaybeAhead: listUnreadableNodesMaybeAhead(referenceLog, replicaSet),
    tables,
  };
}

/** Returns the most up-to-date log by Raft's rule: the highest last term, then the highest index. */
function findMostUpToDateLog({ survivor, otherReplicas }: DqliteReplicaSet): RaftLog {
  const getLastTerm = (replica: DqliteReplica) => findEntryTerm(replica.log, replica.log.lastIndex) ?? 0;
  const [mostUpToDate = survivor] = [survivor, ...otherReplicas].toSorted(
    (a, b) => getLastTerm(b) - getLastTerm(a) || b.log.lastIndex - a.log.lastIndex,
  );
  return mostUpToDate.log;
}

/** Returns the last index, at most `maxIndex`, up to which both logs have the same entries. 0 if there is none. */
function findLastCommonIndex(log: RaftLog, referenceLog: RaftLog, maxIndex: number): number {
  let index = Math.min(maxIndex, log.lastIndex);
  while (index > 0 && !haveSameLogPrefix(log, referenceLog, index)) index--;
  return index;
}

/**
 * Lists the unreadable nodes that may have acknowledged writes which no readable replica has. Only a majority can
 * acknowledge a write, so that needs a majority of *unseen* voters: those whose replica is not in the set. A voter is
 * unseen if its node is unreadable, but also if the lab no longer has a node with its address.
 */
function listUnreadableNodesMaybeAhead(
  referenceLog: RaftLog,
  { survivor, otherReplicas, unreadableNodes, findNodeByAddress }: DqliteReplicaSet,
): readonly string[] {
  const voterAddresses = listVotersAtIndex(referenceLog, referenceLog.lastIndex);
  const isSeen = (address: string) =>
    [survivor, ...otherReplicas].some(({ node }) => node === findNodeByAddress(address));
  const unseenVoterAddresses = voterAddresses.filter((address) => !isSeen(address));
  const areUnseenVotersMajority = unseenVoterAddresses.length * 2 > voterAddresses.length;
  if (!areUnseenVotersMajority) return [];
  return unreadableNodes.filter((node) => unseenVoterAddresses.map(findNodeByAddress).includes(node));
}

/**
 * Returns the index of the last entry of `log` that may have been acknowledged, i.e. that a majority of the voters has.
 * An unseen voter is assumed to have had the entry. The entries in the log's snapshot all count as acknowledged.
 */
function findLastAcknowledgedIndex(
  log: RaftLog,
  { survivor, otherReplicas, findNodeByAddress }: DqliteReplicaSet,
): number {
  const snapshotIndex = log.snapshot?.index ?? 0;
  for (let index = log.lastIndex; index > snapshotIndex; index--) {
    const voterAddresses = listVotersAtIndex(log, index);
    const votersWithEntry = voterAddresses.filter((address) => {
      const replica = [survivor, ...otherReplicas].find(({ node }) => node === findNodeByAddress(address));
      return replica === undefined || haveSameLogPrefix(replica.log, log, index);
    });
    if (votersWithEntry.length * 2 > voterAddresses.length) return index;
  }
  return snapshotIndex;
}

/**
 * The tables and the column that LXD's daemons keep rewriting by themselves. Differences in them are no loss.
 */
const bookkeeping = { tables: ['warnings', 'operations', 'sqlite_sequence'], column: 'heartbeat' };

/**
 * Describes the rows that were added, changed or deleted between two states of the database, or returns null if there
 * are none.
 */
function describeDifference(newer: SqliteTables, older: SqliteTables): string | null {
  const serialise = (row: SqliteRow | undefined) =>
    JSON.stringify(row, (key, value: unknown) => (key === bookkeeping.column ? undefined : value));
  const phrases = [...new Set([...newer.keys(), ...older.keys()])]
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
  return phrases.length === 0 ? null : formatList(phrases);
}

/**
 * Describes the instances and custom volumes of a member, or returns null if it has none.
 * @param isMember selects the member's row in LXD's table `nodes`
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
  const phrases = Object.entries(rowsByKind)
    .filter(([, rows]) => rows.length > 0)
    .map(
      ([kind, rows]) =>
        `${rows.length} ${plural(rows.length, kind, `${kind}s`)}${formatSampleNames(rows.flatMap(({ name }) => name ?? []))}`,
    );
  return phrases.length === 0 ? null : formatList(phrases);
}

/** Formats up to five distinct names in parentheses. */
function formatSampleNames(allNames: readonly string[]): string {
  const names = [...new Set(allNames)];
  if (names.length === 0) return '';
  const shownNames = names.length > 5 ? [...names.slice(0, 5), '…'] : names;
  return ` (${shownNames.join(', ')})`;
}
