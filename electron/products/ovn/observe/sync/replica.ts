import { createReplica, type Replica, type ReplicaKind } from '../../../../../shared/model/database.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { WatchedNode } from '../../../../core/observers/node-sources.ts';
import type { SyncStatus } from './status.ts';

/** The properties of a `SyncSource`, the observer of one active-backup server, from which its replica is built. */
export interface SyncServerFacts {
  readonly answers: boolean;
  readonly absent: boolean;
  /** Whether no server listens, although the node has had one. */
  readonly stopped: boolean;
  readonly lastAnswerAt: Millis | null;
  readonly status: SyncStatus | null;
  readonly connected: boolean | null;
}

/**
 * Combines the facts about an active-backup server into the `Replica` that Quorate shows. If the server does not
 * respond, the replica has the last known values, `answers` is false, and `kind` is the reason. A node that never had a
 * server has the kind `none`. That is a definite result, so `answers` is true.
 */
export function buildSyncReplica(facts: {
  readonly node: WatchedNode;
  readonly source: SyncServerFacts | null;
  readonly asking: boolean;
  readonly behind: number | null;
  readonly nodeAt: (address: string) => string | null;
}): Replica {
  const { node, source, asking, behind, nodeAt } = facts;
  const kind = getKind(node, source);
  const status = source?.status ?? null;
  const isActive = status === null ? null : status.state === 'active';
  const from = status?.from ?? null;
  const sourceNode = from === null ? null : nodeAt(from);
  return createReplica({
    node: node.name,
    kind,
    role: status?.state ?? null,
    status: status?.line ?? null,
    leads: isActive,
    votes: status === null ? null : false,
    leader: isActive === true ? node.name : sourceNode,
    ...(node.detached.length > 0 ? { cut: true as const } : {}),
    ...(from === null || isActive === true || status === null
      ? {}
      : {
          sync: {
            from,
            node: sourceNode,
            connected: source?.connected ?? null,
            behind,
            exclude: status.exclude,
            mode: 'async',
          },
        }),
    source: 'ovn-appctl ovsdb-server/sync-status',
    observedAt: source?.lastAnswerAt ?? null,
    answers: node.state === 'running' && (source?.answers === true || kind === 'none'),
    ...(asking ? { asking: true as const } : {}),
  });
}

function getKind({ state }: WatchedNode, source: SyncServerFacts | null): ReplicaKind {
  if (state === 'paused') return 'frozen';
  if (state === 'stopped' || state === 'gone') return 'gone';
  if (state !== 'running' || source === null) return 'unknown';
  if (!source.answers && source.absent) return source.stopped ? 'stopped' : 'none';
  if (!source.answers) return 'unknown';
  if (source.status === null) return 'unknown';
  return source.status.state === 'active' ? 'active' : 'standby';
}
