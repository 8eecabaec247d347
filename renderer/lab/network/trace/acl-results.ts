import { sortByEvaluationOrder, getAclStage } from '../../../../shared/network/acl-order.ts';
import type { Acl, LogicalNetwork } from '../../../../shared/network/network.ts';
import type { TraceHop } from '../../../../shared/network/trace.ts';
import { filterByIds } from '../objects.ts';
import { networkWords } from '../words.ts';

/**
 * What an ACL did with a traced packet. It is `unparsed` if OVN cannot parse its match, and `unknown` if the trace does
 * not show whether it was evaluated.
 */
export type AclResult = 'matches' | 'no-match' | 'skipped' | 'unparsed' | 'unknown';

/** Lists the ACLs of a hop in evaluation order. Empty if the hop is not a switch, or if the packet did not reach it. */
export function listHopAcls({ switches, acls }: LogicalNetwork, hop: TraceHop): readonly Acl[] {
  if (hop.state === 'unreached') return [];
  const aclIds = switches.find(({ id }) => id === hop.id)?.acls ?? [];
  return sortByEvaluationOrder(filterByIds(acls, aclIds));
}

/**
 * Describes an ACL's action. Adds the two settings that can make it run later than its priority suggests: whether it
 * applies after load balancers, and its tier.
 */
export const describeAclAction = ({ action, afterLb, tier }: Acl): string =>
  [
    action,
    afterLb ? networkWords.sidePanel.afterLoadBalancers : '',
    tier === 0 ? '' : networkWords.sidePanel.tier(tier),
  ]
    .filter(Boolean)
    .join(', ');

/**
 * Finds the index of the hop whose ACLs explain the trace's result. That is the last switch at which an ACL matched, or
 * which dropped the packet in an ACL stage such as `ls_out_acl_eval`. Without such a switch, it is the last switch with
 * any ACLs. Returns -1 if there is none.
 */
export function findDecidingHopIndex(network: LogicalNetwork, hops: readonly TraceHop[]): number {
  const decidingIndex = hops.findLastIndex(
    (hop) =>
      listHopAcls(network, hop).some(({ id }) => hop.matched.includes(id)) ||
      (hop.state === 'dropped' && hop.stage?.includes('_acl') === true),
  );
  return decidingIndex >= 0 ? decidingIndex : hops.findLastIndex((hop) => listHopAcls(network, hop).length > 0);
}

/**
 * Infers what an ACL did with the traced packet. A trace names only the ACLs that matched, so this one is compared with
 * the ACL that matched in the same stage and tier. With a higher priority it cannot have matched, and with a lower one
 * it was not evaluated. At equal priority, OVN leaves the order undefined.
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
  const matchesInSameTier = filterByIds(switchAcls, hop.matched).filter(
    (matchedAcl) => getAclStage(matchedAcl) === getAclStage(acl) && matchedAcl.tier === acl.tier,
  );
  const [matchInSameTier] = matchesInSameTier;
  if (matchInSameTier === undefined || matchesInSameTier.length > 1 || matchInSameTier.priority === acl.priority)
    return 'unknown';
  return acl.priority < matchInSameTier.priority ? 'skipped' : 'no-match';
}
