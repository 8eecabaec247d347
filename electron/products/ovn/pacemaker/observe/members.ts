import { compareNames } from '../../../../../shared/text/name-order.ts';
import type { EntityFact } from '../../../../../shared/model/entity.ts';
import type { MemberView } from '../../../../../shared/model/member-view.ts';
import type { Observed } from '../../../../../shared/model/observed.ts';
import type { CrmMon } from './crm-mon.ts';

/**
 * Converts the nodes that `crm_mon` lists into the members that Quorate shows, with Pacemaker's own terms for role and
 * status.
 * @param getAddress returns the address of a node's Corosync, or `''` if it is unknown
 */
export function buildPacemakerMembers(
  mon: CrmMon,
  observed: Observed,
  getAddress: (node: string) => string,
): readonly MemberView[] {
  return mon.nodes
    .map((node) => ({
      ...observed,
      name: node.name,
      address: getAddress(node.name),
      role: node.isDc || mon.dc === node.name ? 'DC' : 'member',
      status: node.status,
      facts: [
        ...Object.entries(node.attributes).map(([label, value]): EntityFact => ({ label, value })),
        ...(formatFailCounts(mon, node.name) === ''
          ? []
          : [{ label: 'Fail count', value: formatFailCounts(mon, node.name) }]),
      ],
    }))
    .toSorted((a, b) => compareNames(a.name, b.name));
}

/** Formats the fail counts of a node, e.g. `ovndb_servers: 2`. Returns an empty string if nothing has failed on it. */
function formatFailCounts({ history }: CrmMon, node: string): string {
  const nodeHistory = history.filter((one) => one.node === node && one.failCount > 0);
  return nodeHistory
    .map(({ resource, failCount, blocked }) => `${resource}: ${blocked ? 'blocked' : failCount}`)
    .join(', ');
}
