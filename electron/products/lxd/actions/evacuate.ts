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
 * Returns two actions: one evacuates a member for maintenance, i.e. moves its instances to other members, and one moves
 * them back. The `--force` of their commands only skips the confirmation prompt.
 */
export function evacuateActions(dialect: LxdDialect): readonly RecipeAction[] {
  const newerVersionNote = dialect.kind === 'lxd' ? ' From LXD 6.9 on, it hands that over, too.' : '';
  const createAction = (subcommand: 'evacuate' | 'restore', title: string, help: string): RecipeAction =>
    nodeAction({
      info: { id: subcommand, title, help, group: 'Members', parameters: [] },
      hasNothingToDo: (request) => {
        const isEvacuated = findMemberStatus(request.view, request.node) === 'Evacuated';
        return subcommand === 'evacuate' ? isEvacuated : !isEvacuated;
      },
      plan: (request) => {
        const { node } = request;
        const targetStatus = subcommand === 'evacuate' ? 'Evacuated' : 'Online';
        const excludedNodes = subcommand === 'evacuate' ? [node] : [];
        const commandNode = chooseCommandNode(request, ...excludedNodes);
        return [
          commandsStep(
            subcommand,
            `${subcommand === 'evacuate' ? 'Evacuate' : 'Restore'} ${node}`,
            [
              [
                lxdClientCommand(
                  dialect,
                  commandNode,
                  'cluster',
                  subcommand,
                  getMemberName(request.view, node),
                  '--force',
                ),
              ],
            ],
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
            exportedCommands: [lxdClientCommand(dialect, commandNode, 'cluster', 'list')],
          },
          commandsStep('list', 'List the members', [[lxdClientCommand(dialect, commandNode, 'cluster', 'list')]]),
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
