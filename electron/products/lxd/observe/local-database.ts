import { readRaftLines, readRaftNodes, type RaftNode } from './raft-node.ts';
import { readResults, textOf } from './sql-results.ts';

/** The contents of a node's own SQLite database. They are available without the other members. */
export interface LocalFacts {
  /** Servers of the replicated database as the node knows them; empty if it is not clustered. */
  readonly raft: readonly RaftNode[];
  /** The address at which other members reach the node, e.g. `172.28.31.12:8443`; null if it is not clustered. */
  readonly address: string | null;
  /** The setting `core.https_address`, e.g. `[::]:8443`. Missing if it is not set, or the daemon is not running. */
  readonly clientAddress?: string;
  /** Fingerprints of the members' certificates that it trusts. Missing if the daemon is not running. */
  readonly trusts?: readonly string[];
}

const queryWith = (columns: string) =>
  `SELECT id, address, role FROM raft_nodes; SELECT ${columns} FROM config WHERE key = 'cluster.https_address'`;

/** Each statement is a transaction of its own, so these are columns. */
const more =
  "(SELECT value FROM config WHERE key = 'core.https_address') AS clients, (SELECT coalesce(group_concat(fingerprint), '') FROM certificates) AS trusts";

/** Body of `POST /internal/sql`. */
export const localQuestion = { database: 'local', query: queryWith(`value, ${more}`) };

/** The response to {@link localQuestion}. @throws LabError 'source/unreadable' */
export function readLocalFacts(metadata: unknown): LocalFacts {
  const [servers = [], [own] = []] = readResults(metadata);
  const { clients, trusts } = own ?? {};
  return {
    raft: readRaftNodes(servers),
    address: own === undefined ? null : textOf(own, 'value'),
    ...(typeof clients === 'string' ? { clientAddress: clients } : {}),
    ...(typeof trusts === 'string' ? { trusts: trusts.split(',').filter((one) => one !== '') } : {}),
  };
}

/** Prints the same from the file, for a daemon that is not running. */
export const localCommand = (file: string): readonly string[] => [
  ...['sqlite3', '-readonly', '-separator', '|'],
  ...[file, queryWith('value')],
];

/** Lines of {@link localCommand}, e.g. `1|172.28.31.11:8443|0` for each server, then `172.28.31.11:8443`. */
export function readLocalLines(printed: string): LocalFacts {
  const own = printed.split('\n').find((line) => line !== '' && !line.includes('|'));
  return { raft: readRaftLines(printed), address: own ?? null };
}
