import { withoutImpairments, type DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';

/**
 * If a cluster was formed by hand, its members can have any names. Plans use the names of nodes, and commands those of
 * members.
 */
const nodeOf = ({ node, name }: MemberView): string => node ?? name;

/** The view with the names of nodes instead of those of their members. */
export function byNode(view: LabView): LabView {
  return { ...view, members: view.members.map((member) => ({ ...member, name: nodeOf(member) })) };
}

/** The name of the member on this node, or the node's own name if it is not a member. */
export function memberOn(view: LabView | null, node: string): string {
  return view?.members.find((member) => nodeOf(member) === node)?.name ?? node;
}

/** Nodes whose API responds. Members that wait for the upgrade of others do not, although their databases vote. */
export function serving(view: LabView | null): readonly string[] {
  return (view?.nodes ?? []).filter(({ answers }) => answers.answers).map(({ name }) => name);
}

/**
 * The database with the votes of members that wait for an upgrade. Clients cannot use them, but they count when a
 * server is removed.
 */
export const withBlocked = (database: DatabaseView): DatabaseView => withoutImpairments(database, ['blocked']);
