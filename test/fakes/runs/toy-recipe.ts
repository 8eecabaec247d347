import { LabError } from '../../../shared/errors.ts';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import type { NodeCommand, Step } from '../../../electron/core/steps/step.ts';
import { commandsStep, nodeCommand, procedureStep } from '../../../electron/core/recipes/commands.ts';
import {
  imageAndNetworkSteps,
  nodesStep,
  listNodesToDeploy,
  getNodeAddresses,
  type NodeKind,
} from '../../../electron/core/recipes/lab-objects.ts';
import { defineRecipe } from '../../../electron/core/recipes/define-recipe.ts';
import type { ActionRequest } from '../../../electron/core/recipes/lab.ts';
import type { RecipeAction } from '../../../electron/core/recipes/recipe.ts';

const actionInfo = (id: string, on: ActionInfo['on'], keys: readonly string[] = []): ActionInfo => ({
  id,
  on,
  title: id,
  help: '',
  group: '',
  parameters: keys.map((key) => ({ key, title: key, help: '', type: 'text', default: 'x', max: 9 })),
});
const singleCommandStep = (id: string, args: readonly string[], undo: readonly NodeCommand[] = []): Step => ({
  kind: 'commands',
  id,
  title: id,
  timeout: 1000,
  chains: [[{ node: 'node-1', words: args }]],
  ...(undo.length === 0 ? {} : { undo, isUndoFailureHarmless: (output) => output.includes('not found') }),
});

/** An action with a validated setting and a step that can be undone. */
const setAction: RecipeAction = {
  info: actionInfo('set', 'lab', ['value']),
  check: ({ settings }: Pick<ActionRequest, 'settings'>) => {
    if (settings['value'] !== 'never') return;
    throw new LabError('input/invalid', 'Never.', { field: 'settings.value', fix: 'x' });
  },
  plan: ({ settings }) => [
    singleCommandStep('set', ['set', String(settings['value'])], [{ node: 'node-1', words: ['unset'] }]),
    singleCommandStep('show', ['show']),
  ],
};
/** An action that kills a node, waits, and then runs a command. */
const cutAction: RecipeAction = {
  info: actionInfo('cut', 'node'),
  plan: ({ node }) => [
    { kind: 'power-cut', id: 'cut', title: 'Cut', timeout: 1000, nodes: [node ?? ''] },
    {
      kind: 'wait',
      id: 'wait',
      title: 'Wait',
      timeout: 1000,
      unmet: () => null,
      describeResult: ({ name }) => name,
      exportedCommands: [],
    },
    singleCommandStep('after', ['after']),
  ],
};
const commandOnNode1 = (word: string) => nodeCommand('node-1', word);
/** A switchover: its `stop` step can be rolled back, but its `promote` step cannot. */
const switchAction: RecipeAction = {
  info: actionInfo('switch', 'lab'),
  plan: () => [
    commandsStep('stop', 'Stop', [[commandOnNode1('stop')]], {
      undo: [commandOnNode1('start')],
      undoesWithoutAsking: true,
      isUndoFailureHarmless: () => false,
    }),
    procedureStep('compare', 'Compare', (operator) => operator.run(commandOnNode1('compare'))),
    commandsStep('promote', 'Promote', [[commandOnNode1('promote')]], {
      irreversible: { noEffectCheck: commandOnNode1('is-standby'), defersCancellation: true },
    }),
    singleCommandStep('follow', ['follow']),
  ],
};

const nodeKind: NodeKind = {
  image: 'quorate/ovn:1',
  needs: [],
  maxProcesses: 10,
  networks: [{ role: 'mgmt', title: 'Management' }],
};
/**
 * A minimal two-node recipe for tests of runs. Its commands are placeholders such as `form` and `join`, and it has no
 * observer.
 */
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
  networks: () => nodeKind.networks,
  planDeploy: ({ request, subnets, resources }) => {
    const places = listNodesToDeploy({ request, resources }).map((node) => getNodeAddresses(node, subnets));
    return [
      ...imageAndNetworkSteps(request, subnets, 'ovn', nodeKind),
      nodesStep(request, places, nodeKind),
      singleCommandStep('form', ['form']),
    ];
  },
  planAddMember: ({ request, subnets, resources, node }) => [
    ...(resources.nodes.some((one) => one.node === node)
      ? []
      : [nodesStep(request, [getNodeAddresses(node, subnets)], nodeKind)]),
    singleCommandStep('join', ['join', node]),
  ],
  planRemoveMember: ({ node, force }) => [
    singleCommandStep('leave', ['leave', node, ...(force ? ['--force'] : [])]),
    { kind: 'remove-nodes', id: 'remove', title: 'Remove', timeout: 1000, nodes: [node] },
  ],
  actions: [setAction, cutAction, switchAction],
  observe: () => {
    throw new Error('Not used.');
  },
});
