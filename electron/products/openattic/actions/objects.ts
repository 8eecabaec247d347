import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction } from '../../../core/recipes/recipe.ts';
import { getOpenatticHostName } from '../hosts.ts';
import { storageMenuGroup, sizeParameter, objectNameParameter, readObjectName } from './parameters.ts';
import { resolveNodeSetting } from '../../../core/recipes/resolve-node-setting.ts';

/** Each pool and volume belongs to one host, its owner. `oaconfig` forwards a command to that host. */
const forwardingHelp = 'The command is given on this node, and carried out by the owner.';

/** @throws LabError if the request's object name is invalid */
function checkObjectName(actionRequest: ActionRequest): void {
  readObjectName(actionRequest);
}

/** The action that creates a storage pool on any openATTIC host, from any node. */
export const createPoolAction = nodeAction({
  info: {
    id: 'create-pool',
    title: 'Create a pool',
    help: `Creates a pool on any host. ${forwardingHelp}`,
    group: storageMenuGroup,
    parameters: [
      objectNameParameter('pool', 'pool1'),
      sizeParameter(1000),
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
  check: checkObjectName,
  plan: (actionRequest) => {
    const owner = resolveNodeSetting(actionRequest, 'owner');
    const args = [
      'pools',
      'create',
      readObjectName(actionRequest),
      String(actionRequest.settings['megs']),
      getOpenatticHostName(owner),
    ];
    return [
      commandsStep('create', `Create a pool on ${owner}`, [[nodeCommand(actionRequest.node, 'oaconfig', ...args)]]),
    ];
  },
});

/** The action that creates a volume in any pool, from any node. */
export const createVolumeAction = nodeAction({
  info: {
    id: 'create-volume',
    title: 'Create a volume',
    help: `Creates a volume in any pool. ${forwardingHelp}`,
    group: storageMenuGroup,
    parameters: [
      objectNameParameter('volume', 'volume1'),
      sizeParameter(20),
      { ...objectNameParameter('pool', 'pool1'), key: 'pool', title: 'Pool', help: 'The pool that gets the volume.' },
    ],
  },
  check: (actionRequest) => {
    readObjectName(actionRequest);
    readObjectName(actionRequest, 'pool');
  },
  plan: (actionRequest) => {
    const args = [
      'volumes',
      'create',
      readObjectName(actionRequest),
      String(actionRequest.settings['megs']),
      readObjectName(actionRequest, 'pool'),
    ];
    return [commandsStep('create', 'Create a volume', [[nodeCommand(actionRequest.node, 'oaconfig', ...args)]])];
  },
});

/** The action that deletes a pool or a volume, from any node. */
export const deleteStorageObjectAction = nodeAction({
  info: {
    id: 'delete',
    title: 'Delete a pool or volume',
    help: `Deletes it on its host. ${forwardingHelp}`,
    group: storageMenuGroup,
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
      objectNameParameter('pool or volume', 'volume1'),
    ],
    loses: 'Everything in it.',
  },
  check: checkObjectName,
  plan: (actionRequest) => {
    const args = [String(actionRequest.settings['kind']), 'delete', readObjectName(actionRequest)];
    return [
      commandsStep('delete', `Delete ${readObjectName(actionRequest)}`, [
        [nodeCommand(actionRequest.node, 'oaconfig', ...args)],
      ]),
    ];
  },
});
