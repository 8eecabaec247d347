import { LabError } from '../../../../../shared/errors.ts';
import type { EntityView } from '../../../../../shared/model/entity.ts';
import { nodeAction, type RecipeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, on } from '../../../../core/recipes/commands.ts';
import { consentTo, forceParameter } from '../../../../core/recipes/losses.ts';
import { clone, pcs, resource, virtualIp } from '../commands.ts';
import { promotedIn, missingPromotion } from '../health.ts';
import { unmetResponse } from '../unresponsive.ts';
import { memberOf, settled, statusOf, controlNode } from './members.ts';
import { compareSteps } from '../keep-rows.ts';
import { returnSteps } from '../takeover.ts';

/** The actions that move Pacemaker's resources, clear their constraints and failures, and explain their placement. */
export const resourceActions: readonly RecipeAction[] = [
  nodeAction({
    info: {
      id: 'move',
      title: 'Promote NODE',
      help: 'Moves the promoted role, and with it the address, to this node. Pacemaker uses a temporary constraint for this.',
      group: 'Resources',
      parameters: [
        {
          key: 'keep',
          title: 'Keep the constraint',
          help: 'As `move` did before pcs 0.11 (now `move-with-constraint`). Until the constraint is cleared, the role returns to this node whenever it can, without the writes that the node has missed.',
          type: 'boolean',
          default: false,
        },
        forceParameter,
      ],
    },
    needs: 'corosync',
    plan: (actionRequest) => {
      const node = memberOf(actionRequest);
      const executingNode = controlNode(actionRequest);
      const { view } = actionRequest;
      const status = statusOf(view, node);
      if (status !== 'online')
        throw new LabError(
          'input/invalid',
          `${node} is ${status ?? 'not a member of the cluster'}, so nothing can move to it.`,
          {
            field: 'node',
          },
        );
      if (view !== null && promotedIn(view).includes(node))
        throw new LabError('input/invalid', `${resource} is already promoted on ${node}.`, {
          field: 'node',
          fix: `Choose ${view.members
            .map(({ name }) => name)
            .filter((name) => name !== node)
            .join(' or ')}.`,
        });
      const verb = actionRequest.settings['keep'] === true ? 'move-with-constraint' : 'move';
      return [
        ...compareSteps(view, { to: node }, consentTo('move', actionRequest, verb === 'move' ? {} : { keep: true })),
        commandsStep(
          'move',
          `Move the promoted role to ${node}`,
          [[pcs(executingNode, `resource ${verb} ${clone}`, node, '--promoted', '--wait=60')]],
          { timeout: 90_000 },
        ),
        {
          node,
          ...settled(
            executingNode,
            `Wait until ${node} is promoted and has the address`,
            (latestView) =>
              promotedIn(latestView).includes(node)
                ? missingPromotion(latestView)
                : (unmetResponse(latestView) ?? `promoted on ${promotedIn(latestView).join() || 'no node'}`),
            () => `${node} is promoted`,
          ),
        },
      ];
    },
  }),
  {
    info: {
      id: 'clear',
      title: 'Clear leftover move constraints',
      help: 'Removes the constraints that `move-with-constraint` and `ban` left behind.',
      group: 'Resources',
      on: 'lab',
      parameters: [],
    },
    plan: (actionRequest) => {
      const executingNode = controlNode(actionRequest);
      return [
        commandsStep('clear', 'Clear the constraints of moves', [[pcs(executingNode, `resource clear ${clone}`)]]),
        commandsStep('list', 'List the constraints', [[pcs(executingNode, 'constraint')]]),
      ];
    },
  },
  {
    info: {
      id: 'cleanup',
      title: 'Clean up failures',
      help: 'Clears the failures and fail counts, and lets Pacemaker check the resources again. Until then, a resource that failed to start on a node cannot run there.',
      group: 'Resources',
      on: 'lab',
      parameters: [forceParameter],
    },
    plan: (actionRequest) => {
      const executingNode = controlNode(actionRequest);
      const online = (actionRequest.view?.members ?? [])
        .filter(({ status }) => status === 'online')
        .map(({ name }) => name);
      return [
        ...returnSteps(actionRequest.view, online, consentTo('cleanup', actionRequest)),
        commandsStep('cleanup', 'Clean up all resources', [[pcs(executingNode, 'resource cleanup')]]),
        settled(
          executingNode,
          'Wait until there are no failures and one node is promoted',
          (latestView) => {
            const missingResponse = unmetResponse(latestView);
            if (missingResponse !== null) return missingResponse;
            const failed = latestView.warnings.filter(({ code }) => code === 'resource/failed').length;
            return failed > 0
              ? `${failed} ${failed === 1 ? 'failure is' : 'failures are'} still listed`
              : missingPromotion(latestView);
          },
          (latestView) => `${promotedIn(latestView).join()} is promoted`,
        ),
      ];
    },
  },
  {
    info: {
      id: 'why-here',
      title: 'Explain the placement of resources',
      help: 'Shows the scores with which Pacemaker decides where resources run, and explains the result in a sentence.',
      group: 'Resources',
      on: 'lab',
      parameters: [],
    },
    plan: (actionRequest) => {
      const executingNode = controlNode(actionRequest);
      return [
        commandsStep('scores', 'Show the scores', [[on(executingNode, 'crm_simulate', '-sL')]]),
        {
          ...settled(
            executingNode,
            'Explain the result',
            (latestView) =>
              describePlacement(latestView.entities?.entities ?? []) === '' ? 'the scores are not known yet' : null,
            (latestView) => describePlacement(latestView.entities?.entities ?? []),
          ),
          timeout: 20_000,
        },
      ];
    },
  },
];

function describePlacement(entities: readonly EntityView[]): string {
  return [resource, virtualIp]
    .flatMap((name) => {
      const why = entities.find((one) => one.name === name)?.facts.find(({ id }) => id === 'placement')?.value;
      return why === undefined ? [] : [`${name}: ${why}`];
    })
    .join(' ');
}
