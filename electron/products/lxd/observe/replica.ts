import { createReplica, type Replica, type ReplicaKind } from '../../../../shared/model/replica.ts';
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
  readonly detachedAddresses: readonly string[];
  /** Whether the replica responds. */
  readonly answers: boolean;
  /** Set if nothing listens on the daemon's socket. */
  readonly isDaemonStopped?: true;
  /** Whether the initial poll is still pending. */
  readonly asking: boolean;
  readonly lastAnswerAt: Millis | null;
  /** The node's own list of Raft servers. Empty if it is not clustered, and null while that is unknown. */
  readonly raftServers: readonly RaftNode[] | null;
  /** The node's entry in the leader's list of servers, or in its own list if the leader has none for it. */
  readonly ownRaftEntry: RaftNode | null;
  readonly dqliteStatus: DqliteStatus | null;
  readonly electionState: RaftMetadata | null;
  /** Only set if the node is a former member. */
  readonly formerMemberKind?: FormerMember;
  /** Whether LXD already lists the node as a member, although its join is not complete. */
  readonly isJoinPending: boolean;
  /** Returns the lab node that has this Raft address, or null. */
  readonly findNodeByAddress: (address: string) => string | null;
}

/**
 * Builds the view of the dqlite replica on one node. While the node does not respond, the view keeps the last known
 * facts, and its `kind` shows the node's state.
 */
export function buildDqliteReplica(facts: DqliteReplicaFacts): Replica {
  const { node, answers, raftServers, ownRaftEntry, dqliteStatus, electionState, detachedAddresses, formerMemberKind } =
    facts;
  const leads = dqliteStatus === null || ownRaftEntry === null ? null : dqliteStatus.leader === ownRaftEntry.address;
  const isMembershipUnknown = ownRaftEntry === null && raftServers === null;
  const isVoter = ownRaftEntry?.role === 'voter' && formerMemberKind !== 'removed';
  const votes = isMembershipUnknown ? null : isVoter;
  const servers = (raftServers ?? []).map((server) => ({ ...server, node: facts.findNodeByAddress(server.address) }));
  const isCut = ownRaftEntry !== null && detachedAddresses.includes(parseRaftHost(ownRaftEntry.address));
  return createReplica({
    node,
    kind: classifyReplica(facts, leads === true),
    role: formerMemberKind ?? (leads === true ? 'leader' : (ownRaftEntry?.role ?? null)),
    status: formerMemberKind === undefined ? null : formerMemberStatuses[formerMemberKind],
    leads,
    votes,
    term: ownRaftEntry === null ? null : (electionState?.term ?? null),
    leader: dqliteStatus === null || dqliteStatus.leader === null ? null : facts.findNodeByAddress(dqliteStatus.leader),
    vote: servers.find(({ id }) => id === electionState?.vote)?.node ?? null,
    serverId: ownRaftEntry?.id ?? null,
    address: ownRaftEntry?.address ?? null,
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
  { state, answers, isDaemonStopped, raftServers, ownRaftEntry, isJoinPending, formerMemberKind }: DqliteReplicaFacts,
  leads: boolean,
): ReplicaKind {
  if (state === 'paused') return 'frozen';
  if (state === 'stopped' || state === 'gone') return 'gone';
  if (state !== 'running') return 'unknown';
  if (!answers) return isDaemonStopped === true ? 'stopped' : 'unknown';
  if (formerMemberKind === 'removed') return 'none';
  if (ownRaftEntry === null) {
    if (isJoinPending) return 'joining';
    return raftServers === null ? 'unknown' : 'none';
  }
  if (leads) return 'leader';
  if (ownRaftEntry.role === 'voter') return 'voter';
  return ownRaftEntry.role === 'stand-by' ? 'standby' : 'spare';
}
