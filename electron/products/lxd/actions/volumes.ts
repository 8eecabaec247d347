import { actionField, LabError } from '../../../../shared/errors.ts';
import type { Parameter } from '../../../../shared/model/request.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { lxdClientCommand } from '../commands.ts';
import type { LxdDialect } from '../dialect.ts';
import { getMemberName } from '../members.ts';
import {
  listUnavailableMembers,
  checkNameSetting,
  findLxdEntity,
  checkNameIsFree,
  listLxdMemberNames,
  readNameSetting,
  requireReachableMembers,
  chooseCommandNode,
  withUndoCommands,
} from './action-helpers.ts';

const requiredTextParameter = { type: 'text', max: 63, required: true, help: '' } as const;
const parameters: readonly Parameter[] = [
  { ...requiredTextParameter, key: 'pool', title: 'Storage pool', default: 'default' },
  { ...requiredTextParameter, key: 'name', title: 'Name', default: 'web' },
];

/**
 * Returns two actions. One creates a custom volume on each of two members, both with the same name, to show that
 * commands then need `--target`. The other deletes them.
 */
export function volumeActions(dialect: LxdDialect): readonly RecipeAction[] {
  const volumeCommand = (commandNode: string, ...args: readonly string[]) =>
    lxdClientCommand(dialect, commandNode, 'storage', 'volume', ...args);
  return [
    {
      info: {
        id: 'same-volumes',
        title: 'Create two volumes with the same name',
        help: 'Each member can have a volume with the same name. Shows that commands then need `--target`.',
        group: 'Storage',
        on: 'lab',
        parameters,
      },
      check: checkNameSetting,
      plan: (actionRequest) => {
        const [commandNode, pool, name] = [
          chooseCommandNode(actionRequest),
          readNameSetting(actionRequest, 'pool'),
          readNameSetting(actionRequest, 'name'),
        ];
        const members = chooseTwoMembers(actionRequest);
        const isNameKnownToBeFree = checkNameIsFree(actionRequest, 'custom volume', `${pool}/${name}`) === true;
        const listCommandsPerMember = (subcommand: string) =>
          members.map((member) => volumeCommand(commandNode, subcommand, pool, name, '--target', member));
        return [
          commandsStep('create', `Create ${name} on ${members.join(' and ')}`, [listCommandsPerMember('create')], {
            // An undo must not delete a volume that may have existed before.
            ...(isNameKnownToBeFree ? withUndoCommands(listCommandsPerMember('delete')) : {}),
          }),
          commandsStep('list', 'List the volumes', [[volumeCommand(commandNode, 'list', pool)]]),
          commandsStep('refused', `Try to show ${name} without a target`, [
            [{ ...volumeCommand(commandNode, 'show', pool, name), expectsFailure: true as const }],
          ]),
          commandsStep('show', 'Show each volume', [listCommandsPerMember('show')]),
        ];
      },
    },
    {
      info: {
        id: 'delete-volumes',
        title: 'Delete both volumes',
        help: 'Deletes the volume with this name on every member that has one.',
        group: 'Storage',
        on: 'lab',
        parameters,
        loses: 'Both volumes with their contents.',
      },
      plan: (actionRequest) => {
        const [commandNode, pool, name] = [
          chooseCommandNode(actionRequest),
          readNameSetting(actionRequest, 'pool'),
          readNameSetting(actionRequest, 'name'),
        ];
        const observedMembersWithVolume = findLxdEntity(actionRequest, 'custom volume', `${pool}/${name}`)?.on.map(
          ({ node }) => getMemberName(actionRequest.view, node),
        );
        const membersWithVolume = observedMembersWithVolume ?? chooseTwoMembers(actionRequest);
        requireReachableMembers(actionRequest, membersWithVolume, 'A volume is deleted on each member that has it');
        const commands = membersWithVolume.map((member) =>
          volumeCommand(commandNode, 'delete', pool, name, '--target', member),
        );
        return [
          commandsStep('delete', `Delete ${name} on both members`, [commands]),
          commandsStep('list', 'List the volumes', [[volumeCommand(commandNode, 'list', pool)]]),
        ];
      },
    },
  ];
}

function chooseTwoMembers(actionRequest: ActionRequest): readonly string[] {
  const unavailable = listUnavailableMembers(actionRequest);
  const members = listLxdMemberNames(actionRequest)
    .filter((name) => !unavailable.includes(name))
    .slice(0, 2);
  if (members.length === 2) return members;
  throw new LabError('input/invalid', 'This needs two members that respond.', {
    field: actionField,
    fix: 'Add or start a node.',
  });
}
