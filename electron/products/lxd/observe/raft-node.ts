import type { SqlResultRow } from './sql-results.ts';
import { getCellText } from './sql-results.ts';

/** LXD's names for dqlite's roles, by number (as printed by `lxd cluster show` of LXD 5.0). */
const roles = ['voter', 'stand-by', 'spare'];

/** One server in dqlite's Raft configuration, as a node knows it. */
export interface RaftNode {
  /** The Raft ID in decimal, e.g. `7`. */
  readonly id: string;
  /** The Raft address, e.g. `172.28.31.12:8443`. */
  readonly address: string;
  /** `voter`, `stand-by` or `spare`; `role N` for an unknown number. */
  readonly role: string;
}

/** Returns LXD's name for the number of a dqlite role. */
export function getDqliteRoleName(role: number): string {
  return roles[role] ?? `role ${role}`;
}

/**
 * Converts the rows of `SELECT * FROM raft_nodes` on the local database (`id|address|role|name`). Rows whose address is
 * not `host:port` are left out. The result is empty if the node is not clustered.
 */
export function readRaftNodes(rows: readonly SqlResultRow[]): readonly RaftNode[] {
  return rows
    .filter((row) => getCellText(row, 'address').includes(':'))
    .map((row) => ({
      id: getCellText(row, 'id'),
      address: getCellText(row, 'address'),
      role: getDqliteRoleName(Number(row['role'])),
    }));
}

/**
 * Parses the output of `sqlite3 -readonly -separator '|' local.db 'SELECT id, address, role FROM
 * raft_nodes'`, e.g. `1|172.28.31.11:8443|0`.
 */
export function parseRaftNodeLines(printed: string): readonly RaftNode[] {
  return readRaftNodes(
    printed
      .split('\n')
      .map((line) => line.split('|'))
      .filter((cells) => cells.length === 3)
      .map(([id = '', address = '', role = '']) => ({ id, address, role: Number(role) })),
  );
}
