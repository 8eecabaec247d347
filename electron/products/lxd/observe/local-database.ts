import { parseRaftNodeLines, readRaftNodes, type RaftNode } from './raft-node.ts';
import { parseSqlResults, getCellText } from './sql-results.ts';

/** The contents of a node's local SQLite database, which LXD can read without the other members. */
export interface LocalDatabaseFacts {
  /** The Raft servers as the node knows them; empty if it is not clustered. */
  readonly raftServers: readonly RaftNode[];
  /** The address at which other members reach the node, e.g. `172.28.31.12:8443`; null if it is not clustered. */
  readonly address: string | null;
  /** The setting `core.https_address`, e.g. `[::]:8443`. Missing if it is not set, or the daemon is not running. */
  readonly clientAddress?: string;
  /** The fingerprints of the member certificates that the node trusts. Missing if the daemon is not running. */
  readonly trustedFingerprints?: readonly string[];
}

/**
 * Builds two statements. The first selects the Raft servers. The second selects `columns` from the row of the setting
 * `cluster.https_address`, whose `value` is the node's address.
 */
const buildQuery = (columns: string) =>
  `SELECT id, address, role FROM raft_nodes; SELECT ${columns} FROM config WHERE key = 'cluster.https_address'`;

/**
 * Subqueries for the client address, and for the trusted fingerprints joined by commas. As statements of their own,
 * each would be a separate transaction.
 */
const subqueryColumns =
  "(SELECT value FROM config WHERE key = 'core.https_address') AS clients, (SELECT coalesce(group_concat(fingerprint), '') FROM certificates) AS trusts";

/** The body of `POST /internal/sql` that reads the local database. */
export const localDatabaseQuery = { database: 'local', query: buildQuery(`value, ${subqueryColumns}`) };

/** Parses the response to {@link localDatabaseQuery}. @throws LabError 'source/unreadable' */
export function readLocalFacts(responseMetadata: unknown): LocalDatabaseFacts {
  const [serverRows = [], configRows = []] = parseSqlResults(responseMetadata);
  const [configRow] = configRows;
  const { clients: clientAddress, trusts: fingerprintList } = configRow ?? {};
  return {
    raftServers: readRaftNodes(serverRows),
    address: configRow === undefined ? null : getCellText(configRow, 'value'),
    ...(typeof clientAddress === 'string' ? { clientAddress } : {}),
    ...(typeof fingerprintList === 'string'
      ? { trustedFingerprints: fingerprintList.split(',').filter((fingerprint) => fingerprint !== '') }
      : {}),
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
export function parseLocalDatabaseOutput(output: string): LocalDatabaseFacts {
  const ownAddress = output.split('\n').find((line) => line !== '' && !line.includes('|'));
  return { raftServers: parseRaftNodeLines(output), address: ownAddress ?? null };
}
