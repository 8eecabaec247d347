import { sortByEvaluationOrder, getAclStage } from '../../../../shared/network/acl-order.ts';
import type { Acl, LogicalNetwork } from '../../../../shared/network/network.ts';
import type { TraceHop } from '../../../../shared/network/trace.ts';
import { filterByIds } from '../objects.ts';
import { networkWords } from '../words.ts';

/** What an ACL did with a traced packet. `unknown`: the trace does not show whether it was evaluated. */
export type AclResult = 'matches' | 'no-match' | 'skipped' | 'unparsed' | 'unknown';

/**
 * Lists the ACLs of a hop (one port, switch or router on the traced packet's path), in evaluation order. Empty for hops
 * that are not switches, and for those that the packet did not reach.
 */
export function listHopAcls({ switches, acls }: LogicalNetwork, hop: TraceHop): readonly Acl[] {
  return hop.state === 'unreached'
    ? []
    : sortByEvaluationOrder(filterByIds(acls, switches.find(({ id }) => id === hop.id)?.acls ?? []));
}

/**
 * Describes an ACL's action, plus the settings (after load balancers, tier) that make it run after ACLs of a lower
 * priority.
 */
export const describeAclAction = ({ action, afterLb, tier }: Acl): string =>
  [action, afterLb ? networkWords.side.afterLb : '', tier === 0 ? '' : networkWords.side.tier(tier)]
    .filter(Boolean)
    .join(', ');

/**
 * Finds the index of the hop whose ACLs explain the trace's result. That is the last switch at which an ACL matched, or
 * which dropped the packet in an ACL stage such as `ls_out_acl_eval`. Without such a switch, it is the last switch with
 * any ACLs. Returns -1 if there is none.
 */
export function findDecidingHop(network: LogicalNetwork, hops: readonly TraceHop[]): number {
  const decidingIndex = hops.findLastIndex(
    (hop) =>
      listHopAcls(network, hop).some(({ id }) => hop.matched.includes(id)) ||
      (hop.state === 'dropped' && hop.stage?.includes('_acl') === true),
  );
  return decidingIndex >= 0 ? decidingIndex : hops.findLastIndex((hop) => listHopAcls(network, hop).length > 0);
}

/**
 * Infers what an ACL did with the traced packet. A trace names only the ACLs that matched. Among the others of the same
 * stage and tier, those with a higher priority cannot have matched, and those with a lower one were not evaluated. At
 * equal priority, OVN leaves the order undefined.
 * @param switchAcls all ACLs of this hop's switch
 */
export function inferAclResult(acl: Acl, switchAcls: readonly Acl[], hop: TraceHop): AclResult {
  if (hop.matched.includes(acl.id)) return 'matches';
  if (hop.unparsed?.some(({ id }) => id === acl.id) === true) return 'unparsed';
  const isEgress = acl.direction === 'to-lport';
  // A packet that is dropped in a switch's ingress stages (`ls_in_…`) never reaches the egress ACLs.
  const wasDroppedOnIngress =
    hop.state === 'dropped' && hop.outPort === null && hop.stage?.startsWith('ls_in_') === true;
  if (isEgress && wasDroppedOnIngress) return 'skipped';
  // A rival is an ACL that matched in the same stage and tier.
  const rivals = filterByIds(switchAcls, hop.matched).filter(
    (matchedAcl) => getAclStage(matchedAcl) === getAclStage(acl) && matchedAcl.tier === acl.tier,
  );
  const [rival] = rivals;
  if (rival === undefined || rivals.length > 1 || rival.priority === acl.priority) return 'unknown';
  return acl.priority < rival.priority ? 'skipped' : 'no-match';
}
