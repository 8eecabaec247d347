import type { LabView } from '../model/lab.ts';

/**
 * Chooses the node for a command that any member can run: one that responds, or else the first. Undefined if the lab
 * has no members.
 */
export function chooseCommandNode({ nodes }: Pick<LabView, 'nodes'>): string | undefined {
  // A node is `outside` if it has not joined the cluster yet, or was removed from it.
  const members = nodes.filter(({ auxiliary, outside }) => auxiliary === undefined && outside !== true);
  return (members.find(({ answers: status, cut }) => status.answers && !cut) ?? members[0])?.name;
}
