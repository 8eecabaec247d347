import { inEvaluationOrder, stageOf } from '../../../../shared/network/acl-order.ts';
import type { Acl, LogicalNetwork } from '../../../../shared/network/network.ts';
import type { Hop } from '../../../../shared/network/trace.ts';
import { withIds } from '../objects.ts';
import { networkWords } from '../words.ts';

/** What an ACL did with a packet. `unknown`: the trace does not show whether it was evaluated. */
export type AclResult = 'matches' | 'no-match' | 'skipped' | 'unparsed' | 'unknown';

/**
 * The ACLs of the switch of a hop, in the order of evaluation. Empty for other hops, and for those that the packet did
 * not reach.
 */
export function aclsAt({ switches, acls }: LogicalNetwork, hop: Hop): readonly Acl[] {
  return hop.state === 'unreached'
    ? []
    : inEvaluationOrder(withIds(acls, switches.find(({ id }) => id === hop.id)?.acls ?? []));
}

/** The action, and what moves an ACL behind others of a lower priority. */
export const actionOf = ({ action, afterLb, tier }: Acl): string =>
  [action, afterLb ? networkWords.side.afterLb : '', tier === 0 ? '' : networkWords.side.tier(tier)]
    .filter(Boolean)
    .join(', ');

/**
 * The index of the switch whose ACLs explain the result: the last one with a matching ACL, or else with any. -1 if
 * there is none.
 */
export function decidingHop(network: LogicalNetwork, hops: readonly Hop[]): number {
  const withMatch = hops.findLastIndex(
    (hop) =>
      aclsAt(network, hop).some(({ id }) => hop.matched.includes(id)) ||
      (hop.state === 'dropped' && hop.stage?.includes('_acl') === true),
  );
  return withMatch >= 0 ? withMatch : hops.findLastIndex((hop) => aclsAt(network, hop).length > 0);
}

/**
 * A trace only names the ACLs that matched. Of the others, those of the same stage and tier with a higher priority
 * cannot have matched, and those with a lower one were not looked at. With the same priority, OVN leaves the order
 * open.
 * @param all of the switch of this hop
 */
export function resultOf(acl: Acl, all: readonly Acl[], hop: Hop): AclResult {
  if (hop.matched.includes(acl.id)) return 'matches';
  if (hop.unparsed?.some(({ id }) => id === acl.id) === true) return 'unparsed';
  const isOut = acl.direction === 'to-lport';
  if (isOut && hop.state === 'dropped' && hop.outPort === null && hop.stage?.startsWith('ls_in_') === true)
    return 'skipped';
  const rivals = withIds(all, hop.matched).filter((one) => stageOf(one) === stageOf(acl) && one.tier === acl.tier);
  const [rival] = rivals;
  if (rival === undefined || rivals.length > 1 || rival.priority === acl.priority) return 'unknown';
  return acl.priority < rival.priority ? 'skipped' : 'no-match';
}
