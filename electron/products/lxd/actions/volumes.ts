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

const requiredText = { type: 'text', max: 63, required: true, help: '' } as const;
const parameters: readonly Parameter[] = [
  { ...requiredText, key: 'pool', title: 'Storage pool', default: 'default' },
  { ...requiredText, key: 'name', title: 'Name', default: 'web' },
];

/**
 * Returns the actions that create and delete two custom volumes with the same name on two members. They show that
 * commands then need `--target`.
 */
export function volumeActions(dialect: LxdDialect): readonly RecipeAction[] {
  const volumeCommand = (peer: string, ...args: readonly string[]) =>
    lxdClientCommand(dialect, peer, 'storage', 'volume', ...args);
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
      plan: (lab) => {
        const [peer, pool, name] = [chooseCommandNode(lab), readNameSetting(lab, 'pool'), readNameSetting(lab, 'name')];
        const members = chooseTwoMembers(lab);
        const isNameFree = checkNameIsFree(lab, 'custom volume', `${pool}/${name}`) === true;
        const commandPerMember = (verb: string) =>
          members.map((member) => volumeCommand(peer, verb, pool, name, '--target', member));
        return [
          commandsStep('create', `Create ${name} on ${members.join(' and ')}`, [commandPerMember('create')], {
            ...(isNameFree ? withUndoCommands(commandPerMember('delete')) : {}),
          }),
          commandsStep('list', 'List the volumes', [[volumeCommand(peer, 'list', pool)]]),
          commandsStep('refused', `Try to show ${name} without a target`, [
            [{ ...volumeCommand(peer, 'show', pool, name), expectsFailure: true as const }],
          ]),
          commandsStep('show', 'Show each volume', [commandPerMember('show')]),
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
      plan: (lab) => {
        const [peer, pool, name] = [chooseCommandNode(lab), readNameSetting(lab, 'pool'), readNameSetting(lab, 'name')];
        const knownHolders = findLxdEntity(lab, 'custom volume', `${pool}/${name}`)?.on.map(({ node }) =>
          getMemberName(lab.view, node),
        );
        const holders = knownHolders ?? chooseTwoMembers(lab);
        requireReachableMembers(lab, holders, 'A volume is deleted on each member that has it');
        const commands = holders.map((member) => volumeCommand(peer, 'delete', pool, name, '--target', member));
        return [
          commandsStep('delete', `Delete ${name} on both members`, [commands]),
          commandsStep('list', 'List the volumes', [[volumeCommand(peer, 'list', pool)]]),
        ];
      },
    },
  ];
}

function chooseTwoMembers(lab: ActionRequest): readonly string[] {
  const unavailable = listUnavailableMembers(lab);
  const members = listLxdMemberNames(lab)
    .filter((name) => !unavailable.includes(name))
    .slice(0, 2);
  if (members.length === 2) return members;
  throw new LabError('input/invalid', 'This needs two members that respond.', {
    field: actionField,
    fix: 'Add or start a node.',
  });
}
