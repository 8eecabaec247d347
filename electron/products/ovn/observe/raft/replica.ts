import type { Impairment, Replica, ReplicaKind } from '../../../../../shared/model/database.ts';
import type { NodeState } from '../../../../../shared/model/node.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { hostOf } from '../../../../engines/nodes/addresses.ts';
import type { ClusterStatus } from './cluster-status.ts';
import type { ServerRow } from '../ovsdb/server-row.ts';

/** Everything that is known about one database on one node. */
export interface ReplicaFacts {
  readonly node: string;
  /** From the engine. */
  readonly state: NodeState;
  /** From the engine: addresses on networks from which the node is disconnected. */
  readonly detached: readonly string[];
  readonly answers: boolean;
  /** The first answer is still missing, and nothing has failed. */
  readonly asking: boolean;
  /** No server listens. */
  readonly absent: boolean;
  /** Any source of the node responds. */
  readonly nodeAnswers: boolean;
  readonly lastAnswerAt: Millis | null;
  readonly row: ServerRow | null;
  readonly status: ClusterStatus | null;
  /** The node should have a server: it has a database file, or the list of members says so. Null while unknown. */
  readonly isExpected: boolean | null;
  readonly impaired: Impairment | null;
  /** The server reports `unknown cluster`. */
  readonly left: boolean;
  /** Role in the product's list of members, e.g. `spare`; null if there is no list. */
  readonly memberRole: string | null;
  /** Node of the lab with this Raft address. */
  readonly nodeAt: (address: string) => string | null;
}

/**
 * Combines these facts. If the server does not respond, the replica has the last known values, `answers` is false, and
 * `kind` is the reason: `frozen` or `gone` from the engine, `stopped` from the node, otherwise `unknown`.
 */
export function replicaOf(facts: ReplicaFacts): Replica {
  const { node, row, status, answers } = facts;
  const servers = (status?.servers ?? []).map(({ id, address }) => ({ id, address, node: facts.nodeAt(address) }));
  const named = (id: string | null) => {
    if (id === 'self') return node;
    return servers.find((server) => server.id === id)?.node ?? null;
  };
  const copy = row !== null && !facts.left;
  const address = status?.address ?? null;
  const isCut = address !== null && facts.detached.includes(hostOf(address));
  return {
    node,
    kind: kindOf(facts),
    role: roleOf(facts),
    status: facts.left ? 'not in the cluster' : (status?.status ?? null),
    connected: copy ? row.connected : null,
    leads: copy ? row.leads : null,
    votes: copy ? row.model === 'clustered' && !joining(facts) : null,
    term: status?.term ?? null,
    index: row?.index ?? null,
    leader: copy && row.leads ? node : named(status?.leader ?? null),
    vote: named(status?.vote ?? null),
    serverId: status?.serverId ?? row?.serverId ?? null,
    clusterId: status?.clusterId ?? row?.clusterId ?? null,
    address,
    log: status?.log ?? null,
    notCommitted: status?.notCommitted ?? null,
    connections: status?.connections ?? [],
    // `->03a5` and `<-03a5` work, `(->03a5)` does not.
    ...(status === null || status.servers.length === 0
      ? {}
      : {
          peers: [
            ...new Set(status.connections.filter((token) => !token.startsWith('(')).map((token) => token.slice(2))),
          ],
        }),
    servers,
    source: '_Server and ovn-appctl cluster/status',
    observedAt: facts.lastAnswerAt,
    answers,
    ...(isCut ? { cut: true as const } : {}),
    // If the node is cut off, this is the reason, and nothing else needs to be repaired.
    ...(facts.impaired === null || isCut ? {} : { impaired: facts.impaired }),
    ...(facts.asking ? { asking: true as const } : {}),
  };
}

/**
 * The role as the software prints it. If the row of `_Server` contradicts the status, the row is newer. The server of a
 * stand-by member is a `relay` in OVSDB's terms; it is called stand-by here too, so that every screen uses the same
 * word.
 */
function roleOf({ row, status, answers, left, memberRole }: ReplicaFacts): string | null {
  if (row === null || left) return answers || memberRole === null ? null : memberRole;
  if (row.model === 'relay') return 'stand-by';
  if (row.model !== 'clustered') return row.model;
  if (row.leads) return 'leader';
  return status?.role === 'leader' ? null : (status?.role ?? null);
}

function kindOf(facts: ReplicaFacts): ReplicaKind {
  const { state, answers, absent, nodeAnswers, row, status, left, memberRole, isExpected } = facts;
  if (state === 'paused') return 'frozen';
  if (state === 'stopped' || state === 'gone') return 'gone';
  if (state !== 'running') return 'unknown';
  if (!answers) {
    if (!nodeAnswers || !absent) return 'unknown';
    if (memberRole === 'spare') return 'spare';
    if (memberRole === 'PENDING') return 'joining';
    return (row === null && isExpected !== true) || left ? 'none' : 'stopped';
  }
  if (row === null || left) return 'none';
  if (row.model !== 'clustered') return 'standby';
  if (row.leads) return 'leader';
  if (joining(facts)) return 'joining';
  return status?.role === 'candidate' ? 'candidate' : 'voter';
}

/** Its status is `joining cluster`, or its log is still empty. */
function joining({ row, status }: ReplicaFacts): boolean {
  if (status?.status !== null && status !== null) return status.status.startsWith('joining');
  return row !== null && !row.connected && row.index === null;
}
