import { replicaWith, type Replica, type ReplicaKind } from '../../../../shared/model/database.ts';
import type { NodeState } from '../../../../shared/model/node.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { hostOf } from '../../../engines/nodes/addresses.ts';
import type { DqliteStatus } from './dqlite-source.ts';
import type { RaftNode } from './raft-node.ts';
import type { RaftMetadata } from './raft-metadata.ts';

/**
 * A server that is no member any more. `removed`: the node still has its old copy of the database, but the cluster does
 * not count it. `leftover`: Raft still counts it.
 */
export type FormerMember = 'removed' | 'leftover';

/** Our own words, because LXD has none. */
const statuses: Readonly<Record<FormerMember, string>> = {
  removed: 'was removed from the cluster',
  leftover: 'counts in Raft, but is not a member',
};

/** Everything that is known about the database on one node. */
export interface ReplicaFacts {
  readonly node: string;
  /** According to the engine. */
  readonly state: NodeState;
  /** Addresses on networks that the engine has disconnected the node from. */
  readonly detached: readonly string[];
  readonly answers: boolean;
  readonly asking: boolean;
  readonly lastAnswerAt: Millis | null;
  /** Servers that the node itself knows; empty if it is not clustered, null while unknown. */
  readonly raft: readonly RaftNode[] | null;
  /** Its row in the leader's list, or without a leader in its own. */
  readonly self: RaftNode | null;
  readonly dqlite: DqliteStatus | null;
  readonly metadata: RaftMetadata | null;
  /** Not set for a member. */
  readonly former?: FormerMember;
  /** LXD has a row for it, but its join is not complete. */
  readonly pending: boolean;
  /** Node of the lab that has this Raft address. */
  readonly nodeAt: (address: string) => string | null;
}

/** The replica on one node. While the node does not respond, the facts stay what they were, and `kind` says why. */
export function replicaOf(facts: ReplicaFacts): Replica {
  const { node, answers, raft, self, dqlite, metadata, detached, former } = facts;
  const leads = dqlite === null || self === null ? null : dqlite.leader === self.address;
  const votes = self === null ? (raft === null ? null : false) : self.role === 'voter' && former !== 'removed';
  const servers = (raft ?? []).map((server) => ({ ...server, node: facts.nodeAt(server.address) }));
  const isCut = self !== null && detached.includes(hostOf(self.address));
  return replicaWith({
    node,
    kind: kindOf(facts, leads === true),
    role: former ?? (leads === true ? 'leader' : (self?.role ?? null)),
    status: former === undefined ? null : statuses[former],
    leads,
    votes,
    term: self === null ? null : (metadata?.term ?? null),
    leader: dqlite === null || dqlite.leader === null ? null : facts.nodeAt(dqlite.leader),
    vote: servers.find(({ id }) => id === metadata?.vote)?.node ?? null,
    serverId: self?.id ?? null,
    address: self?.address ?? null,
    servers,
    source: 'dqlite, and raft_nodes of the local database',
    observedAt: facts.lastAnswerAt,
    answers,
    ...(isCut ? { cut: true as const } : {}),
    ...(facts.asking ? { asking: true as const } : {}),
  });
}

function kindOf({ state, answers, raft, self, pending, former }: ReplicaFacts, leads: boolean): ReplicaKind {
  if (state === 'paused') return 'frozen';
  if (state === 'stopped' || state === 'gone') return 'gone';
  if (state !== 'running' || !answers) return 'unknown';
  if (former === 'removed') return 'none';
  if (self === null) return pending ? 'joining' : raft === null ? 'unknown' : 'none';
  if (leads) return 'leader';
  return self.role === 'voter' ? 'voter' : self.role === 'stand-by' ? 'standby' : 'spare';
}
