import { LabError } from '../../../../../shared/errors.ts';

/**
 * The parsed output of `ovn-appctl -t … ovsdb-server/sync-status`, in which a server of an active-backup database
 * reports its role.
 */
export interface SyncStatus {
  /** The role, as printed. */
  readonly state: 'active' | 'backup';
  /** The server that a backup replicates from (its source), e.g. `tcp:172.28.31.11:6641`. Null for an active server. */
  readonly source: string | null;
  /**
   * The line about the source as printed, e.g. `replicating: tcp:…`, `connecting: tcp:…`, `not connected to tcp:…`.
   * Null for an active server.
   */
  readonly sourceLine: string | null;
  /**
   * Whether the line about the source begins with `replicating`. It still does long after the source has died, so this
   * does not prove that replication works.
   */
  readonly isReplicating: boolean;
  /**
   * Tables that are not replicated, e.g. `OVN_Northbound:Address_Set`. Only printed while the server is replicating.
   */
  readonly excludedTables: readonly string[];
}

const sourceLinePattern = /^(?:replicating: |connecting: |not connected to |Replication to \()([^\s,)]+)/;

/**
 * Parses the output of `sync-status`. The order of the lines differs: `database:` is the last one in OVS 3.1, and the
 * first one in 3.5.
 * @throws LabError 'source/unreadable' if there is no line `state:`
 * @see https://github.com/openvswitch/ovs/blob/main/ovsdb/replication.c replication_status
 */
export function parseOvsdbSyncStatus(text: string): SyncStatus {
  const lines = text.split('\n').map((line) => line.trim());
  const readField = (name: string) =>
    lines.find((line) => line.startsWith(`${name}: `))?.slice(name.length + 2) ?? null;
  const state = readField('state');
  if (state !== 'active' && state !== 'backup')
    throw new LabError('source/unreadable', 'Unexpected output of sync-status', { detail: text.slice(0, 4000) });
  const line = lines.find((one) => sourceLinePattern.test(one)) ?? null;
  return {
    state,
    source: line === null ? null : (sourceLinePattern.exec(line)?.[1] ?? null),
    sourceLine: line,
    isReplicating: line?.startsWith('replicating: ') === true,
    excludedTables: (readField('exclude') ?? '').split(',').filter((table) => table !== ''),
  };
}
