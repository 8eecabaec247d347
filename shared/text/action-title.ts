import type { ActionInfo } from '../model/recipe.ts';

const nodePlaceholder = /\bNODE\b/g;

/**
 * Returns the title of an action in the menu of a node. `NODE` stands for the node: `Evacuate NODE` becomes
 * `Evacuate node-2`.
 */
export const formatActionMenuTitle = ({ title }: Pick<ActionInfo, 'title'>, node: string | null): string =>
  title.replaceAll(nodePlaceholder, node ?? 'a node');

/** The title of the action that brings back an old primary. @param role e.g. `standby` */
export const formatBringBackTitle = (node: string, role: string): string =>
  `Bring ${node} back as ${/^[aeio]/i.test(role) ? 'an' : 'a'} ${role}`;

/**
 * Like {@link formatActionMenuTitle}, but appends the node if the title does not name it, e.g.
 * `List the instances on node-2`.
 */
export function formatActionTitleWithNode(
  action: Pick<ActionInfo, 'title'>,
  node: string | null,
  separator = ' on ',
): string {
  const title = formatActionMenuTitle(action, node);
  const namesNode = title !== action.title;
  return node === null || namesNode ? title : `${title}${separator}${node}`;
}
