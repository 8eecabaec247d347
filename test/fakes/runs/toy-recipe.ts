import { LabError } from '../../../shared/errors.ts';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import type { NodeCommand, Step } from '../../../electron/core/steps/step.ts';
import { commandsStep, on, procedureStep } from '../../../electron/core/recipes/commands.ts';
import {
  imageAndNetworkSteps,
  nodesStep,
  requestedNodes,
  placeOf,
  type NodeKind,
} from '../../../electron/core/recipes/lab-objects.ts';
import { defineRecipe } from '../../../electron/core/recipes/define-recipe.ts';
import type { ActionRequest } from '../../../electron/core/recipes/lab.ts';
import type { RecipeAction } from '../../../electron/core/recipes/recipe.ts';

const info = (id: string, on: ActionInfo['on'], keys: readonly string[] = []): ActionInfo => ({
  id,
  on,
  title: id,
  help: '',
  group: '',
  parameters: keys.map((key) => ({ key, title: key, help: '', type: 'text', default: 'x', max: 9 })),
});
const commands = (id: string, words: readonly string[], undo: readonly NodeCommand[] = []): Step => ({
  kind: 'commands',
  id,
  title: id,
  timeout: 1000,
  chains: [[{ node: 'node-1', words }]],
  ...(undo.length === 0 ? {} : { undo, nothingToUndo: (output) => output.includes('not found') }),
});

const setAction: RecipeAction = {
  info: info('set', 'lab', ['value']),
  check: ({ settings }: Pick<ActionRequest, 'settings'>) => {
    if (settings['value'] !== 'never') return;
    throw new LabError('input/invalid', 'Never.', { field: 'settings.value', fix: 'x' });
  },
  plan: ({ settings }) => [
    commands('set', ['set', String(settings['value'])], [{ node: 'node-1', words: ['unset'] }]),
    commands('show', ['show']),
  ],
};
const cutAction: RecipeAction = {
  info: info('cut', 'node'),
  plan: ({ node }) => [
    { kind: 'power-cut', id: 'cut', title: 'Cut', timeout: 1000, nodes: [node ?? ''] },
    {
      kind: 'wait',
      id: 'wait',
      title: 'Wait',
      timeout: 1000,
      unmet: () => null,
      tells: ({ name }) => name,
      script: [],
    },
    commands('after', ['after']),
  ],
};
const say = (word: string) => on('node-1', word);
const switchAction: RecipeAction = {
  info: info('switch', 'lab'),
  plan: () => [
    commandsStep('stop', 'Stop', [[say('stop')]], {
      undo: [say('start')],
      undoAtOnce: true,
      nothingToUndo: () => false,
    }),
    procedureStep('compare', 'Compare', (operator) => operator.run(say('compare'))),
    commandsStep('promote', 'Promote', [[say('promote')]], {
      noWayBack: { hadNoEffect: say('is-standby'), mustFinish: true },
    }),
    commands('follow', ['follow']),
  ],
};

const kind: NodeKind = {
  image: 'quorate/ovn:1',
  needs: [],
  pids: 10,
  networks: [{ role: 'mgmt', title: 'Management', internal: true }],
};
/** A recipe with two nodes and short commands. */
export const toyRecipe = defineRecipe({
  info: {
    kind: 'toy',
    title: 'Toy',
    summary: '',
    defaultNodes: 2,
    databases: [],
    parameters: [],
    console: [],
    privileges: [],
    canResize: true,
  },
  image: 'ovn',
  upgrade: { image: 'ovn-next' },
  networks: () => kind.networks,
  deploy: ({ request, subnets, found }) => {
    const places = requestedNodes(request, found).map((node) => placeOf(node, subnets));
    return [
      ...imageAndNetworkSteps(request, subnets, 'ovn', kind),
      nodesStep(request, places, kind),
      commands('form', ['form']),
    ];
  },
  addMember: ({ request, subnets, found, node }) => [
    ...(found.nodes.some((one) => one.node === node) ? [] : [nodesStep(request, [placeOf(node, subnets)], kind)]),
    commands('join', ['join', node]),
  ],
  removeMember: ({ node, force }) => [
    commands('leave', ['leave', node, ...(force ? ['--force'] : [])]),
    { kind: 'remove-nodes', id: 'remove', title: 'Remove', timeout: 1000, nodes: [node] },
  ],
  actions: [setAction, cutAction, switchAction],
  observe: () => {
    throw new Error('Not used.');
  },
});
