import type { Acl } from './network.ts';

/**
 * A switch evaluates its ACLs in three stages: 0 as the packet enters, 1 after the load balancers, 2 as it leaves
 * (ovn-nb(5), `ACL`).
 */
export const stageOf = ({ direction, afterLb }: Acl): number => (direction === 'to-lport' ? 2 : afterLb ? 1 : 0);

/** By stage, then by tier, then by priority. */
export const inEvaluationOrder = (acls: readonly Acl[]): readonly Acl[] =>
  acls.toSorted((a, b) => stageOf(a) - stageOf(b) || a.tier - b.tier || b.priority - a.priority);

/** For the action of an ACL or of a router's policy. */
export const isDropping = ({ action }: { readonly action: string }): boolean =>
  action === 'drop' || action === 'reject';
