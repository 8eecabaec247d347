import { createReplica, type Replica, type ReplicaKind } from '../../../../../shared/model/replica.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { WatchedNode } from '../../../../core/observers/node-sources.ts';
import type { SyncStatus } from './status.ts';

/** What has been observed of one active-backup server. */
export interface SyncServerFacts {
  readonly answers: boolean;
  /** Whether no server listens. */
  readonly isAbsent: boolean;
  /** Whether no server listens, although the node has had one. */
  readonly isStopped: boolean;
  readonly lastAnswerAt: Millis | null;
  readonly status: SyncStatus | null;
  /** Whether a backup is connected to the server that it replicates from. Null if that is unknown. */
  readonly isConnectedToUpstream: boolean | null;
  /** The IP address of that server, if the backup was seen connected to it. Its status may only have a host name. */
  readonly upstreamIp?: string | undefined;
}

/**
 * Combines the facts about an active-backup server into the `Replica` that Quorate shows. If the server does not
 * respond, the replica has the last known values, and its `kind` is the reason. A node that never had a server has the
 * kind `none`. That is a definite result, so it counts as a response.
 */
export function buildSyncReplica(facts: {
  readonly node: WatchedNode;
  readonly server: SyncServerFacts | null;
  readonly asking: boolean;
  /** By how many rows a backup is behind the server that it replicates. Null while that is unknown. */
  readonly rowsBehind: number | null;
  readonly findNodeByAddress: (address: string) => string | null;
}): Replica {
  const { node, server, asking, rowsBehind, findNodeByAddress } = facts;
  const kind = getKind(node, server);
  const status = server?.status ?? null;
  const isActive = status === null ? null : status.state === 'active';
  // The address of the server that this one replicates from, e.g. `tcp:172.28.31.11:6641`.
  const upstreamAddress = status?.source ?? null;
  const upstreamNode = upstreamAddress === null ? null : findNodeByAddress(server?.upstreamIp ?? upstreamAddress);
  return createReplica({
    node: node.name,
    kind,
    role: status?.state ?? null,
    status: status?.sourceLine ?? null,
    leads: isActive,
    votes: status === null ? null : false,
    leader: isActive === true ? node.name : upstreamNode,
    ...(node.disconnectedAddresses.length > 0 ? { cut: true as const } : {}),
    // Only a backup that replicates from a server has `sync`, the details of its replication.
    ...(upstreamAddress === null || isActive === true || status === null
      ? {}
      : {
          sync: {
            from: upstreamAddress,
            node: upstreamNode,
            connected: server?.isConnectedToUpstream ?? null,
            behind: rowsBehind,
            exclude: status.excludedTables,
            mode: 'async',
          },
        }),
    source: 'ovn-appctl ovsdb-server/sync-status',
    observedAt: server?.lastAnswerAt ?? null,
    answers: node.state === 'running' && (server?.answers === true || kind === 'none'),
    ...(asking ? { asking: true as const } : {}),
  });
}

/** Classifies a replica: by the node's state, then by why the server does not respond, and otherwise by its role. */
function getKind({ state }: WatchedNode, server: SyncServerFacts | null): ReplicaKind {
  if (state === 'paused') return 'frozen';
  if (state === 'stopped' || state === 'gone') return 'gone';
  if (state !== 'running' || server === null) return 'unknown';
  if (!server.answers && server.isAbsent) return server.isStopped ? 'stopped' : 'none';
  if (!server.answers) return 'unknown';
  if (server.status === null) return 'unknown';
  return server.status.state === 'active' ? 'active' : 'standby';
}
