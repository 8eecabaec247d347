import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { nodeAction } from '../../../core/recipes/recipe.ts';
import { hostNameOf } from '../hosts.ts';
import { group, megs, name, nameFrom } from './parameters.ts';
import { nodeInSetting } from '../../../core/recipes/node-in-setting.ts';

const anywhere = 'The command is given on this node, and carried out by the owner.';

export const createPoolAction = nodeAction({
  info: {
    id: 'create-pool',
    title: 'Create a pool',
    help: `Creates a pool on any host. ${anywhere}`,
    group,
    parameters: [
      name('pool', 'pool1'),
      megs(1000),
      {
        key: 'owner',
        title: 'Owner',
        help: 'The node that gets the pool.',
        type: 'text',
        default: 'node-2',
        max: 20,
        required: true,
      },
    ],
  },
  check: (asked) => void nameFrom(asked),
  plan: (asked) => {
    const owner = nodeInSetting(asked, 'owner');
    const words = ['pools', 'create', nameFrom(asked), String(asked.settings['megs']), hostNameOf(owner)];
    return [commandsStep('create', `Create a pool on ${owner}`, [[on(asked.node, 'oaconfig', ...words)]])];
  },
});

export const createVolumeAction = nodeAction({
  info: {
    id: 'create-volume',
    title: 'Create a volume',
    help: `Creates a volume in any pool. ${anywhere}`,
    group,
    parameters: [
      name('volume', 'volume1'),
      megs(20),
      { ...name('pool', 'pool1'), key: 'pool', title: 'Pool', help: 'The pool that gets the volume.' },
    ],
  },
  check: (asked) => void [nameFrom(asked), nameFrom(asked, 'pool')],
  plan: (asked) => {
    const words = ['volumes', 'create', nameFrom(asked), String(asked.settings['megs']), nameFrom(asked, 'pool')];
    return [commandsStep('create', 'Create a volume', [[on(asked.node, 'oaconfig', ...words)]])];
  },
});

export const deleteAction = nodeAction({
  info: {
    id: 'delete',
    title: 'Delete a pool or volume',
    help: `Deletes it on its host. ${anywhere}`,
    group,
    parameters: [
      {
        key: 'kind',
        title: 'Kind',
        help: 'A pool must be empty.',
        type: 'choice',
        default: 'volumes',
        choices: [
          { value: 'volumes', title: 'Volume' },
          { value: 'pools', title: 'Pool' },
        ],
      },
      name('pool or volume', 'volume1'),
    ],
    loses: 'Everything in it.',
  },
  check: (asked) => void nameFrom(asked),
  plan: (asked) => {
    const words = [String(asked.settings['kind']), 'delete', nameFrom(asked)];
    return [commandsStep('delete', `Delete ${nameFrom(asked)}`, [[on(asked.node, 'oaconfig', ...words)]])];
  },
});
