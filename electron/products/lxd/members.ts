import { withoutImpairments, type DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';

/**
 * Returns the name of a member's node, or the member's own name if it has no node. The two can differ in a cluster that
 * was formed by hand. Plans use node names, while LXD commands need member names.
 */
const getNodeName = ({ node, name }: MemberView): string => node ?? name;

/** Returns the view with each member renamed to the name of its node. */
export function withMembersNamedByNode(view: LabView): LabView {
  return { ...view, members: view.members.map((member) => ({ ...member, name: getNodeName(member) })) };
}

/** Returns the name of the member on this node, or the node's own name if it is not a member. */
export function getMemberName(view: LabView | null, node: string): string {
  return view?.members.find((member) => getNodeName(member) === node)?.name ?? node;
}

/**
 * Returns the nodes whose REST API responds. A member that is blocked until the others are upgraded is not among them,
 * although its replica votes.
 */
export function listNodesServingApi(view: LabView | null): readonly string[] {
  return (view?.nodes ?? []).filter(({ answers: apiStatus }) => apiStatus.answers).map(({ name }) => name);
}

/**
 * Returns the database view in which members that are blocked until an upgrade count as voters. Clients cannot use
 * these members, but their votes count when a server is removed.
 */
export const withBlockedVoters = (database: DatabaseView): DatabaseView => withoutImpairments(database, ['blocked']);
