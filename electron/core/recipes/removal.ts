import { hasElections } from '../../../shared/model/replication.ts';
import type { ReplicaKind } from '../../../shared/model/replica.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { CurrentLabState, RemovalRequest } from './lab.ts';

/** The kinds of replica whose node can leave the cluster by itself. `none` means that the node has no replica. */
const healthyKinds: readonly ReplicaKind[] = ['leader', 'voter', 'active', 'standby', 'spare', 'none'];

/**
 * Whether the other members must remove a node from the cluster without its cooperation. That is so if the user forces
 * the removal, or if the node is being replaced and is too broken to leave by itself.
 */
export function needsForcedRemoval({
  node,
  force,
  isReplaced,
  view,
}: RemovalRequest & Pick<CurrentLabState, 'view'>): boolean {
  if (force) return true;
  if (isReplaced !== true || view === null) return false;
  // A node that is outside the cluster, or disconnected, cannot tell the others that it leaves.
  if (view.nodes.some(({ name, outside, cut }) => name === node && (outside === true || cut))) return true;
  return view.databases.some((database) => {
    const replica = database.replicas.find((candidate) => candidate.node === node);
    if (replica === undefined) return false;
    if (replica.impaired?.cause === 'damaged') return true;
    const { members: configuredVoters, voting: workingVoters } = getQuorum(database);
    const shouldVote = hasElections(database) && (configuredVoters.includes(node) || replica.votes === true);
    const hasLostVote = shouldVote && !workingVoters.includes(node);
    const isUnresponsive = replica.kind !== 'none' && !replica.answers;
    return hasLostVote || !healthyKinds.includes(replica.kind) || isUnresponsive;
  });
}
