import { compareNames } from '../../../../../shared/text/name-order.ts';
import type { Fact } from '../../../../../shared/model/entity.ts';
import type { MemberView } from '../../../../../shared/model/member-view.ts';
import type { Observed } from '../../../../../shared/model/observed.ts';
import type { CrmMon } from './crm-mon.ts';

/**
 * The nodes of the cluster, described with Pacemaker's own words.
 * @param addressOf the address of a node's Corosync, `''` if unknown
 */
export function readMembers(
  mon: CrmMon,
  observed: Observed,
  addressOf: (node: string) => string,
): readonly MemberView[] {
  return mon.nodes
    .map((node) => ({
      ...observed,
      name: node.name,
      address: addressOf(node.name),
      role: node.isDc || mon.dc === node.name ? 'DC' : 'member',
      status: node.status,
      facts: [
        ...Object.entries(node.attributes).map(([label, value]): Fact => ({ label, value })),
        ...(failCounts(mon, node.name) === '' ? [] : [{ label: 'Fail count', value: failCounts(mon, node.name) }]),
      ],
    }))
    .toSorted((a, b) => compareNames(a.name, b.name));
}

/** E.g. `ovndb_servers: 2`. Empty if nothing failed on the node. */
function failCounts({ history }: CrmMon, node: string): string {
  const own = history.filter((one) => one.node === node && one.failCount > 0);
  return own.map(({ resource, failCount, blocked }) => `${resource}: ${blocked ? 'blocked' : failCount}`).join(', ');
}
