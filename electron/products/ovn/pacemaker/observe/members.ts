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
  crmMon: CrmMon,
  observed: Observed,
  getAddress: (node: string) => string,
): readonly MemberView[] {
  return crmMon.nodes
    .map((node) => ({
      ...observed,
      name: node.name,
      address: getAddress(node.name),
      // The DC (designated controller) is the node that makes Pacemaker's decisions.
      role: node.isDc || crmMon.dc === node.name ? 'DC' : 'member',
      status: node.status,
      facts: [
        ...Object.entries(node.attributes).map(([label, value]): EntityFact => ({ label, value })),
        ...listFailCountFacts(crmMon, node.name),
      ],
    }))
    .toSorted((a, b) => compareNames(a.name, b.name));
}

/** Returns a fact with the fail counts of a node, e.g. `ovndb_servers: 2`, or no fact if nothing has failed on it. */
function listFailCountFacts({ failureHistories }: CrmMon, node: string): readonly EntityFact[] {
  const failedResources = failureHistories.filter((one) => one.node === node && one.failCount > 0);
  if (failedResources.length === 0) return [];
  const value = failedResources
    .map(
      ({ resource, failCount, hasReachedThreshold }) => `${resource}: ${hasReachedThreshold ? 'blocked' : failCount}`,
    )
    .join(', ');
  return [{ label: 'Fail count', value }];
}
