import { createReplica, type Replica, type ReplicaKind } from '../../../../shared/model/database.ts';
import type { NodeState } from '../../../../shared/model/node.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { parseRaftHost } from '../../../engines/nodes/addresses.ts';
import type { DqliteStatus } from './dqlite-source.ts';
import type { RaftNode } from './raft-node.ts';
import type { RaftMetadata } from './raft-metadata.ts';

/**
 * The state of a server that is not a member any more. `removed`: Raft does not count it, but the node still has its
 * old replica. `leftover`: Raft still counts it.
 */
export type FormerMember = 'removed' | 'leftover';

/** The status texts for former members. They are Quorate's own, because LXD has none. */
const formerMemberStatuses: Readonly<Record<FormerMember, string>> = {
  removed: 'was removed from the cluster',
  leftover: 'counts in Raft, but is not a member',
};

/** Everything that is known about the dqlite replica on one node. */
export interface DqliteReplicaFacts {
  readonly node: string;
  /** The node's state according to the engine. */
  readonly state: NodeState;
  /** The node's addresses on networks from which the engine has disconnected it. */
  readonly detached: readonly string[];
  /** Whether the replica responds. */
  readonly answers: boolean;
  /** Whether the initial poll is still pending. */
  readonly asking: boolean;
  readonly lastAnswerAt: Millis | null;
  /** The node's own list of Raft servers. Empty if it is not clustered, and null while that is unknown. */
  readonly raft: readonly RaftNode[] | null;
  /** The node's entry in the leader's list of servers, or in its own list if the leader has none for it. */
  readonly self: RaftNode | null;
  readonly dqlite: DqliteStatus | null;
  readonly metadata: RaftMetadata | null;
  /** Only set if the node is a former member. */
  readonly former?: FormerMember;
  /** Whether LXD already lists the node as a member, although its join is not complete. */
  readonly pending: boolean;
  /** Returns the lab node that has this Raft address, or null. */
  readonly nodeAt: (address: string) => string | null;
}

/**
 * Builds the view of the dqlite replica on one node. While the node does not respond, the view keeps the last known
 * facts, and its `kind` shows the node's state.
 */
export function buildDqliteReplica(facts: DqliteReplicaFacts): Replica {
  const { node, answers, raft, self, dqlite, metadata, detached, former } = facts;
  const leads = dqlite === null || self === null ? null : dqlite.leader === self.address;
  const isMembershipUnknown = self === null && raft === null;
  const isVoter = self?.role === 'voter' && former !== 'removed';
  const votes = isMembershipUnknown ? null : isVoter;
  const servers = (raft ?? []).map((server) => ({ ...server, node: facts.nodeAt(server.address) }));
  const isCut = self !== null && detached.includes(parseRaftHost(self.address));
  return createReplica({
    node,
    kind: classifyReplica(facts, leads === true),
    role: former ?? (leads === true ? 'leader' : (self?.role ?? null)),
    status: former === undefined ? null : formerMemberStatuses[former],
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

/**
 * Returns the kind of a replica. The state of the node decides first, then the membership (`none` means that the node
 * has no replica in the cluster), and then the Raft role.
 */
function classifyReplica(
  { state, answers, raft, self, pending, former }: DqliteReplicaFacts,
  leads: boolean,
): ReplicaKind {
  if (state === 'paused') return 'frozen';
  if (state === 'stopped' || state === 'gone') return 'gone';
  if (state !== 'running' || !answers) return 'unknown';
  if (former === 'removed') return 'none';
  if (self === null) {
    if (pending) return 'joining';
    return raft === null ? 'unknown' : 'none';
  }
  if (leads) return 'leader';
  if (self.role === 'voter') return 'voter';
  return self.role === 'stand-by' ? 'standby' : 'spare';
}
