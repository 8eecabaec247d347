import type { Acl, LogicalNetwork } from '../../../../shared/network/network.ts';
import type { Hop } from '../../../../shared/network/trace.ts';
import { withIds } from '../objects.ts';

/** What an ACL did with a packet. `unknown`: the trace does not show whether it was evaluated. */
export type AclResult = 'matches' | 'no-match' | 'skipped' | 'unknown';

/** The ACLs of the switch of a hop. Empty for other hops, and for those that the packet did not reach. */
export function aclsAt({ switches, acls }: LogicalNetwork, hop: Hop): readonly Acl[] {
  return hop.state === 'unreached' ? [] : withIds(acls, switches.find(({ id }) => id === hop.id)?.acls ?? []);
}

/** The index of the switch whose ACLs explain the result: the last one with a matching ACL, or else with any. -1 if there is none. */
export function decidingHop(network: LogicalNetwork, hops: readonly Hop[]): number {
  const withMatch = hops.findLastIndex(
    (hop) =>
      aclsAt(network, hop).some(({ id }) => hop.matched.includes(id)) ||
      (hop.state === 'dropped' && hop.stage?.includes('_acl') === true),
  );
  return withMatch >= 0 ? withMatch : hops.findLastIndex((hop) => aclsAt(network, hop).length > 0);
}

/**
 * A trace only names the ACLs that matched. Of the others, those of the same direction and tier with a higher priority cannot have matched, and
 * those with a lower one were not looked at. With the same priority, OVN leaves the order open. `from-lport` ACLs are evaluated in two stages
 * (ovn-nb(5), `options:apply-after-lb`), so less is certain about them.
 * @param all of the switch of this hop
 */
export function resultOf(acl: Acl, all: readonly Acl[], hop: Hop): AclResult {
  if (hop.matched.includes(acl.id)) return 'matches';
  const isOut = acl.direction === 'to-lport';
  if (isOut && hop.state === 'dropped' && hop.outPort === null && hop.stage?.startsWith('ls_in_') === true)
    return 'skipped';
  const rivals = withIds(all, hop.matched).filter((one) => one.direction === acl.direction && one.tier === acl.tier);
  const [rival] = rivals;
  if (rival === undefined || rivals.length > 1 || rival.priority === acl.priority) return 'unknown';
  if (acl.priority < rival.priority) return isOut ? 'skipped' : 'unknown';
  return isOut || hop.state === 'passed' ? 'no-match' : 'unknown';
}
