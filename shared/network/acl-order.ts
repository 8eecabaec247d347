import type { Acl } from './network.ts';

/**
 * Returns the stage in which a switch evaluates an OVN ACL: 0 as the packet enters, 1 after the load balancers, 2 as it
 * leaves (ovn-nb(5), `ACL`).
 */
export function getAclStage({ direction, afterLb }: Acl): number {
  if (direction === 'to-lport') return 2;
  return afterLb ? 1 : 0;
}

/** Sorts ACLs as OVN evaluates them: by stage, then by tier, then by priority. */
export const sortByEvaluationOrder = (acls: readonly Acl[]): readonly Acl[] =>
  acls.toSorted((a, b) => getAclStage(a) - getAclStage(b) || a.tier - b.tier || b.priority - a.priority);

/** Whether an ACL or a router's policy discards the packet. */
export const isDropping = ({ action }: { readonly action: string }): boolean =>
  action === 'drop' || action === 'reject';
