import { parseRaftNodeLines, readRaftNodes, type RaftNode } from './raft-node.ts';
import { parseSqlResults, getCellText } from './sql-results.ts';

/** The contents of a node's local SQLite database, which LXD can read without the other members. */
export interface LocalDatabaseFacts {
  /** The Raft servers as the node knows them; empty if it is not clustered. */
  readonly raft: readonly RaftNode[];
  /** The address at which other members reach the node, e.g. `172.28.31.12:8443`; null if it is not clustered. */
  readonly address: string | null;
  /** The setting `core.https_address`, e.g. `[::]:8443`. Missing if it is not set, or the daemon is not running. */
  readonly clientAddress?: string;
  /** The fingerprints of the member certificates that the node trusts. Missing if the daemon is not running. */
  readonly trustedFingerprints?: readonly string[];
}

/** Builds two statements: one for the Raft servers, and one that selects `columns` in the row of the node's address. */
const buildQuery = (columns: string) =>
  `SELECT id, address, role FROM raft_nodes; SELECT ${columns} FROM config WHERE key = 'cluster.https_address'`;

/**
 * Two more columns for the row of `cluster.https_address`: the client address, and the trusted fingerprints joined by
 * commas. They are subqueries rather than statements, because each statement is a separate transaction.
 */
const extraColumns =
  "(SELECT value FROM config WHERE key = 'core.https_address') AS clients, (SELECT coalesce(group_concat(fingerprint), '') FROM certificates) AS trusts";

/** The body of `POST /internal/sql` that reads the local database. */
export const localDatabaseQuery = { database: 'local', query: buildQuery(`value, ${extraColumns}`) };

/** Parses the response to {@link localDatabaseQuery}. @throws LabError 'source/unreadable' */
export function readLocalFacts(metadata: unknown): LocalDatabaseFacts {
  const [servers = [], configRows = []] = parseSqlResults(metadata);
  const [configRow] = configRows;
  const { clients, trusts } = configRow ?? {};
  return {
    raft: readRaftNodes(servers),
    address: configRow === undefined ? null : getCellText(configRow, 'value'),
    ...(typeof clients === 'string' ? { clientAddress: clients } : {}),
    ...(typeof trusts === 'string' ? { trustedFingerprints: trusts.split(',').filter((one) => one !== '') } : {}),
  };
}

/**
 * Builds the `sqlite3` command that prints the Raft servers and the node's address from the file, for a daemon that is
 * not running.
 */
export const localDatabaseCommand = (file: string): readonly string[] => [
  ...['sqlite3', '-readonly', '-separator', '|'],
  ...[file, buildQuery('value')],
];

/**
 * Parses the output of {@link localDatabaseCommand}: e.g. `1|172.28.31.11:8443|0` for each server, then
 * `172.28.31.11:8443`.
 */
export function parseLocalDatabaseOutput(printed: string): LocalDatabaseFacts {
  const ownAddress = printed.split('\n').find((line) => line !== '' && !line.includes('|'));
  return { raft: parseRaftNodeLines(printed), address: ownAddress ?? null };
}
