import type { LabView } from './lab.ts';
import type { NodeView } from './node.ts';

/** The role of a member that is listed, but has not been given one yet. */
export const pendingMemberRole = 'PENDING';

/**
 * Whether the product responds and does not list this node as a member. Also compares addresses, because users
 * can choose any member names when they form a cluster by hand.
 */
export function isUnlistedNode({ members }: Pick<LabView, 'members'>, { name, addresses }: NodeView): boolean {
  const hasMemberList = members.some(({ answers }) => answers);
  if (!hasMemberList) return false;
  const isListed = members.some(
    (member) => member.name === name || addresses.some(({ address }) => member.address.startsWith(`${address}:`)),
  );
  return !isListed;
}
