import type { LabView } from '../../../../shared/model/lab.ts';
import { nodeAction, type RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { lxdClientCommand } from '../commands.ts';
import type { LxdDialect } from '../dialect.ts';
import { withMembersNamedByNode, getMemberName } from '../members.ts';
import { chooseCommandNode } from './action-helpers.ts';

const findMemberStatus = (view: LabView | null, node: string): string | null =>
  view === null ? null : (withMembersNamedByNode(view).members.find(({ name }) => name === node)?.status ?? null);

/**
 * Returns the actions that evacuate a member for maintenance, i.e. move its instances to other members, and that
 * restore it afterwards. The `--force` of these commands only skips the confirmation prompt.
 */
export function evacuateActions(dialect: LxdDialect): readonly RecipeAction[] {
  const newerVersionNote = dialect.kind === 'lxd' ? ' From LXD 6.9 on, it hands that over, too.' : '';
  const createAction = (verb: 'evacuate' | 'restore', title: string, help: string): RecipeAction =>
    nodeAction({
      info: { id: verb, title, help, group: 'Members', parameters: [] },
      hasNothingToDo: (lab) => {
        const isEvacuated = findMemberStatus(lab.view, lab.node) === 'Evacuated';
        return verb === 'evacuate' ? isEvacuated : !isEvacuated;
      },
      plan: (lab) => {
        const { node } = lab;
        const targetStatus = verb === 'evacuate' ? 'Evacuated' : 'Online';
        const excludedNodes = verb === 'evacuate' ? [node] : [];
        const peer = chooseCommandNode(lab, ...excludedNodes);
        return [
          commandsStep(
            verb,
            `${verb === 'evacuate' ? 'Evacuate' : 'Restore'} ${node}`,
            [[lxdClientCommand(dialect, peer, 'cluster', verb, getMemberName(lab.view, node), '--force')]],
            { timeout: 180_000 },
          ),
          {
            kind: 'wait',
            id: 'status',
            title: `Wait until ${node} is ${targetStatus}`,
            node,
            timeout: 60_000,
            unmet: (view) =>
              findMemberStatus(view, node) === targetStatus
                ? null
                : `${node} is ${findMemberStatus(view, node) ?? 'not listed'}`,
            script: [lxdClientCommand(dialect, peer, 'cluster', 'list')],
          },
          commandsStep('list', 'List the members', [[lxdClientCommand(dialect, peer, 'cluster', 'list')]]),
        ];
      },
    });
  return [
    createAction(
      'evacuate',
      'Evacuate NODE',
      `Moves the instances to other members, so that you can work on the node. The node stays a member and keeps its database role.${newerVersionNote}`,
    ),
    createAction('restore', 'Restore NODE', 'Ends the evacuation and moves the instances back.'),
  ];
}
