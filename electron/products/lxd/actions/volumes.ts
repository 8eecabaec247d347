import { actionField, LabError } from '../../../../shared/errors.ts';
import type { Parameter } from '../../../../shared/model/request.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { client } from '../commands.ts';
import type { Dialect } from '../dialect.ts';
import { memberOn } from '../members.ts';
import {
  absentMembers,
  checkName,
  entityOf,
  isFree,
  membersOf,
  nameFrom,
  requireMembers,
  peerOf,
  undoneBy,
} from './facts.ts';

const text = { type: 'text', max: 63, required: true, help: '' } as const;
const parameters: readonly Parameter[] = [
  { ...text, key: 'pool', title: 'Storage pool', default: 'default' },
  { ...text, key: 'name', title: 'Name', default: 'web' },
];

/** Creates two volumes with the same name on two members, which then need a target. */
export function volumeActions(dialect: Dialect): readonly RecipeAction[] {
  const say = (peer: string, ...words: readonly string[]) => client(dialect, peer, 'storage', 'volume', ...words);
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
      check: checkName,
      plan: (lab) => {
        const [peer, pool, name] = [peerOf(lab), nameFrom(lab, 'pool'), nameFrom(lab, 'name')];
        const two = twoMembers(lab);
        const free = isFree(lab, 'custom volume', `${pool}/${name}`) === true;
        const targeted = (verb: string) => two.map((member) => say(peer, verb, pool, name, '--target', member));
        return [
          commandsStep('create', `Create ${name} on ${two.join(' and ')}`, [targeted('create')], {
            ...(free ? undoneBy(targeted('delete')) : {}),
          }),
          commandsStep('list', 'List the volumes', [[say(peer, 'list', pool)]]),
          commandsStep('refused', `Try to show ${name} without a target`, [
            [{ ...say(peer, 'show', pool, name), refused: true as const }],
          ]),
          commandsStep('show', 'Show each volume', [targeted('show')]),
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
        const [peer, pool, name] = [peerOf(lab), nameFrom(lab, 'pool'), nameFrom(lab, 'name')];
        const held = entityOf(lab, 'custom volume', `${pool}/${name}`)?.on.map(({ node }) => memberOn(lab.view, node));
        const holders = held ?? twoMembers(lab);
        requireMembers(lab, holders, 'A volume is deleted on each member that has it');
        const commands = holders.map((member) => say(peer, 'delete', pool, name, '--target', member));
        return [
          commandsStep('delete', `Delete ${name} on both members`, [commands]),
          commandsStep('list', 'List the volumes', [[say(peer, 'list', pool)]]),
        ];
      },
    },
  ];
}

function twoMembers(lab: ActionRequest): readonly string[] {
  const away = absentMembers(lab);
  const two = membersOf(lab)
    .filter((name) => !away.includes(name))
    .slice(0, 2);
  if (two.length === 2) return two;
  throw new LabError('input/invalid', 'This needs two members that respond.', {
    field: actionField,
    fix: 'Add or start a node.',
  });
}
