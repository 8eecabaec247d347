import type { ReplicationLag, ReplicaSync } from '../model/replica.ts';
import type { Replication } from '../model/replication.ts';
import { formatDiskSize } from '../text/disk-size.ts';
import { formatList, plural } from '../text/sentences.ts';

/**
 * Phrases for the roles in a database without votes, in the product's own terms: active servers and backups, or in
 * PostgreSQL a primary and standbys.
 */
export interface RolePhrases {
  /** `1 active`, `2 primaries` */
  formatActiveCount(count: number): string;
  /** `2 backups`, `1 standby` */
  formatBackupCount(count: number): string;
  /** `node-1 is active`, `node-1 and node-2 are primaries` */
  formatActiveNodes(nodes: readonly string[]): string;
  /** `none active`, `no primary` */
  readonly noActiveServer: string;
  /** The noun that names an active server, e.g. when a database lacks one: `active copy`, `primary` */
  readonly activeNoun: string;
  /** `the active server`, `the primary` */
  readonly thePrimary: string;
  /** The noun that names a backup, e.g. "backup" or "standby". */
  readonly backupNoun: string;
}

/** Builds the phrases from the product's role names. */
export function getRolePhrases({ traits }: Pick<Replication, 'traits'>): RolePhrases {
  const { leader: activeRole, leaders: activeRolePlural, follower: backupRole } = traits.words;
  // A product only declares a plural if the role is a noun ("primary", "primaries"). An adjective ("active") has none,
  // and needs a noun after it in some phrases.
  const isNoun = activeRolePlural !== undefined;
  return {
    formatActiveCount: (count) => `${count} ${plural(count, activeRole, activeRolePlural ?? activeRole)}`,
    formatBackupCount: (count) => `${count} ${plural(count, backupRole, `${backupRole}s`)}`,
    formatActiveNodes: (nodes) =>
      `${formatList(nodes)} ${plural(nodes.length, `is ${isNoun ? 'the ' : ''}${activeRole}`, `are ${activeRolePlural ?? activeRole}`)}`,
    noActiveServer: isNoun ? `no ${activeRole}` : `none ${activeRole}`,
    activeNoun: isNoun ? activeRole : `${activeRole} copy`,
    thePrimary: isNoun ? `the ${activeRole}` : `the ${activeRole} server`,
    backupNoun: backupRole,
  };
}

/**
 * Formats how far a backup is behind: in rows (`2 rows`), or for PostgreSQL in log size and time (`16 kB, 0.3 s`). Null
 * while unknown.
 */
export function formatReplicationLag({ behind: rowsBehind, lag }: ReplicaSync): string | null {
  // `lag` is missing if the product counts rows instead, and null if the log has not been measured yet.
  const isMeasuredInLog = lag !== undefined;
  if (isMeasuredInLog) return lag === null ? null : formatLag(lag);
  return rowsBehind === null ? null : `${rowsBehind} ${plural(rowsBehind, 'row', 'rows')}`;
}

/** Formats an amount of replication log, e.g. `200 bytes`, `16 kB`. */
export function formatLogSize(bytes: number): string {
  if (bytes < 1000) return `${bytes} ${plural(bytes, 'byte', 'bytes')}`;
  return bytes < 1e6 ? `${Math.round(bytes / 1000)} kB` : formatDiskSize(bytes);
}

function formatLag({ bytes, seconds }: ReplicationLag): string {
  const size = formatLogSize(bytes);
  return seconds === null || bytes === 0 ? size : `${size}, ${seconds.toFixed(seconds < 10 ? 1 : 0)} s`;
}
