import { listed, plural } from '../../../../shared/text/sentences.ts';
import { agreeAt, termAt, votersAt, type RaftLog } from './raft-log.ts';
import { pagesAt } from './replay.ts';
import { readTables, type StoredRow, type Tables } from './tables.ts';

/** The database on one node. */
export interface Copy {
  readonly node: string;
  readonly log: RaftLog;
}

export interface Copies {
  /** The one that is kept. */
  readonly survivor: Copy;
  readonly others: readonly Copy[];
  /** Nodes that may have a copy, which cannot be read. */
  readonly unreadable: readonly string[];
  /** The node of the lab with a Raft address; null if there is none. */
  readonly nodeAt: (address: string) => string | null;
}

export interface Comparison {
  /** The nodes that have acknowledged writes that the survivor lacks. */
  readonly ahead: readonly string[];
  /** These writes, e.g. `2 rows of profiles (a, b)`; null if there are none. */
  readonly lacks: string | null;
  /** The unreadable nodes, if they can have acknowledged writes on their own. */
  readonly uncertain: readonly string[];
  /** The newest acknowledged contents. */
  readonly tables: Tables;
}

/**
 * Finds the acknowledged writes that the survivor lacks. The logs say which entries were acknowledged, and the tables
 * what they changed: a cluster writes a heartbeat every few seconds, which is no loss.
 * @throws RangeError if a copy has an unknown format
 */
export function compareCopies(copies: Copies): Comparison {
  const { survivor, others, unreadable, nodeAt } = copies;
  const termOf = ({ log }: Copy) => termAt(log, log.last) ?? 0;
  const [{ log } = survivor] = [survivor, ...others].toSorted(
    (a, b) => termOf(b) - termOf(a) || b.log.last - a.log.last,
  );
  const index = lastAcknowledged(log, copies);
  const tables = readTables(pagesAt(log, index));
  let common = Math.min(index, survivor.log.last);
  while (common > 0 && !agreeAt(survivor.log, log, common)) common--;
  const lacks = common === index ? null : difference(tables, readTables(pagesAt(survivor.log, common)));
  const voters = votersAt(log, log.last);
  const isRead = (address: string) => [survivor, ...others].some(({ node }) => node === nodeAt(address));
  const unread = voters.filter((address) => !isRead(address));
  return {
    ahead: lacks === null ? [] : others.filter((one) => agreeAt(one.log, log, index)).map(({ node }) => node),
    lacks,
    uncertain: unread.length * 2 > voters.length ? unreadable.filter((node) => unread.map(nodeAt).includes(node)) : [],
    tables,
  };
}

/** A write is acknowledged once a majority of the voters has it. A voter whose copy is not known may have had it. */
function lastAcknowledged(log: RaftLog, { survivor, others, nodeAt }: Copies): number {
  const floor = log.snapshot?.index ?? 0;
  for (let index = log.last; index > floor; index--) {
    const voters = votersAt(log, index);
    const holders = voters.filter((address) => {
      const copy = [survivor, ...others].find(({ node }) => node === nodeAt(address));
      return copy === undefined || agreeAt(copy.log, log, index);
    });
    if (holders.length * 2 > voters.length) return index;
  }
  return floor;
}

/** What the daemons write by themselves, and write again. */
const bookkeeping = { tables: ['warnings', 'operations', 'sqlite_sequence'], column: 'heartbeat' };

/** The rows that were added, changed or deleted, in words; null if there are none. */
function difference(newer: Tables, older: Tables): string | null {
  const text = (row: StoredRow | undefined) =>
    JSON.stringify(row, (key, value: unknown) => (key === bookkeeping.column ? undefined : value));
  const parts = [...new Set([...newer.keys(), ...older.keys()])]
    .filter((table) => !bookkeeping.tables.includes(table))
    .toSorted()
    .flatMap((table) => {
      const [now, before] = [newer.get(table), older.get(table)];
      const rows = [...new Set([...(now?.keys() ?? []), ...(before?.keys() ?? [])])]
        .filter((id) => text(now?.get(id)) !== text(before?.get(id)))
        .map((id) => now?.get(id) ?? before?.get(id) ?? {});
      const names = rows.flatMap((row) => row['name'] ?? row['key'] ?? []);
      return rows.length === 0
        ? []
        : [`${rows.length} ${plural(rows.length, 'row', 'rows')} of ${table}${some(names)}`];
    });
  return parts.length === 0 ? null : listed(parts);
}

/**
 * The instances and custom volumes on a member, in words; null if it has none.
 * @param isMember gets its row of the table `nodes`
 */
export function storedOn(tables: Tables, isMember: (row: StoredRow) => boolean): string | null {
  const [id] = [...(tables.get('nodes') ?? [])].find(([, row]) => isMember(row)) ?? [];
  const on = (table: string) => [...(tables.get(table)?.values() ?? [])].filter((row) => row['node_id'] === String(id));
  const kinds = { instance: on('instances'), volume: on('storage_volumes').filter(({ type }) => type === '2') };
  const parts = Object.entries(kinds)
    .filter(([, rows]) => rows.length > 0)
    .map(
      ([kind, rows]) =>
        `${rows.length} ${plural(rows.length, kind, `${kind}s`)}${some(rows.flatMap(({ name }) => name ?? []))}`,
    );
  return parts.length === 0 ? null : listed(parts);
}

function some(all: readonly string[]): string {
  const names = [...new Set(all)];
  return names.length === 0 ? '' : ` (${[...names.slice(0, 5), ...(names.length > 5 ? ['…'] : [])].join(', ')})`;
}
