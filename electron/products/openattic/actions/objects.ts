import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { nodeAction } from '../../../core/recipes/recipe.ts';
import { hostNameOf } from '../hosts.ts';
import { group, megs, name, nameFrom } from './parameters.ts';
import { nodeInSetting } from '../../../core/recipes/node-in-setting.ts';

const forwardingHelp = 'The command is given on this node, and carried out by the owner.';

/** The action that creates a storage pool on any openATTIC host, from any node. */
export const createPoolAction = nodeAction({
  info: {
    id: 'create-pool',
    title: 'Create a pool',
    help: `Creates a pool on any host. ${forwardingHelp}`,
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
  check: (actionRequest) => void nameFrom(actionRequest),
  plan: (actionRequest) => {
    const owner = nodeInSetting(actionRequest, 'owner');
    const args = [
      'pools',
      'create',
      nameFrom(actionRequest),
      String(actionRequest.settings['megs']),
      hostNameOf(owner),
    ];
    return [commandsStep('create', `Create a pool on ${owner}`, [[on(actionRequest.node, 'oaconfig', ...args)]])];
  },
});

/** The action that creates a volume in any pool, from any node. */
export const createVolumeAction = nodeAction({
  info: {
    id: 'create-volume',
    title: 'Create a volume',
    help: `Creates a volume in any pool. ${forwardingHelp}`,
    group,
    parameters: [
      name('volume', 'volume1'),
      megs(20),
      { ...name('pool', 'pool1'), key: 'pool', title: 'Pool', help: 'The pool that gets the volume.' },
    ],
  },
  check: (actionRequest) => void [nameFrom(actionRequest), nameFrom(actionRequest, 'pool')],
  plan: (actionRequest) => {
    const args = [
      'volumes',
      'create',
      nameFrom(actionRequest),
      String(actionRequest.settings['megs']),
      nameFrom(actionRequest, 'pool'),
    ];
    return [commandsStep('create', 'Create a volume', [[on(actionRequest.node, 'oaconfig', ...args)]])];
  },
});

/** The action that deletes a pool or a volume, from any node. */
export const deleteAction = nodeAction({
  info: {
    id: 'delete',
    title: 'Delete a pool or volume',
    help: `Deletes it on its host. ${forwardingHelp}`,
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
  check: (actionRequest) => void nameFrom(actionRequest),
  plan: (actionRequest) => {
    const args = [String(actionRequest.settings['kind']), 'delete', nameFrom(actionRequest)];
    return [
      commandsStep('delete', `Delete ${nameFrom(actionRequest)}`, [[on(actionRequest.node, 'oaconfig', ...args)]]),
    ];
  },
});
