import { hasVotes, type ReplicaKind } from '../../../shared/model/database.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import type { LabNow, Leaving } from './lab.ts';

const working: readonly ReplicaKind[] = ['leader', 'voter', 'active', 'standby', 'spare', 'none'];

/**
 * Whether the others take a node out of the cluster without asking it. One that is replaced because it is broken could
 * not leave by itself.
 */
export function isPutOut({ node, force, isReplaced, view }: Leaving & Pick<LabNow, 'view'>): boolean {
  if (force || isReplaced !== true || view === null) return force;
  if (view.nodes.some(({ name, outside, cut }) => name === node && (outside === true || cut))) return true;
  return view.databases.some((database) => {
    const own = database.replicas.find((one) => one.node === node);
    if (own === undefined) return false;
    if (own.impaired?.cause === 'damaged') return true;
    const { members, voting } = quorumOf(database);
    const hasLostVote = hasVotes(database) && (members.includes(node) || own.votes === true) && !voting.includes(node);
    return hasLostVote || !working.includes(own.kind) || (own.kind !== 'none' && !own.answers);
  });
}
