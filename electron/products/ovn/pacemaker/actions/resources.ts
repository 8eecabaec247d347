import { LabError } from '../../../../../shared/errors.ts';
import type { EntityView } from '../../../../../shared/model/entity.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { nodeAction, type RecipeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, nodeCommand } from '../../../../core/recipes/commands.ts';
import { getActionConsent, forceParameter } from '../../../../core/recipes/losses.ts';
import { ovndbClone, pcs, ovndbResource, virtualIpResource } from '../commands.ts';
import { listPromotedNodes, describeMissingPromotion } from '../health.ts';
import { describeUnresponsivePacemaker } from '../unresponsive.ts';
import { requireClusterMember, waitForEffectStep, getPacemakerNodeStatus, chooseControlNode } from './members.ts';
import { pacemakerSwitchoverGuardSteps } from '../switchover-guard.ts';
import { staleTakeoverGuardSteps } from '../takeover.ts';

/** The actions that move Pacemaker's resources, clear their constraints and failures, and explain their placement. */
export const pacemakerResourceActions: readonly RecipeAction[] = [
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
    requiredDatabaseId: 'corosync',
    plan: (actionRequest) => {
      const node = requireClusterMember(actionRequest);
      const executingNode = chooseControlNode(actionRequest);
      const { view } = actionRequest;
      const status = getPacemakerNodeStatus(view, node);
      if (status !== 'online')
        throw new LabError(
          'input/invalid',
          `${node} is ${status ?? 'not a member of the cluster'}, so nothing can move to it.`,
          {
            field: 'node',
          },
        );
      if (view !== null && listPromotedNodes(view).includes(node))
        throw new LabError('input/invalid', `${ovndbResource} is already promoted on ${node}.`, {
          field: 'node',
          fix: `Choose ${view.members
            .map(({ name }) => name)
            .filter((name) => name !== node)
            .join(' or ')}.`,
        });
      const keepsConstraint = actionRequest.settings['keep'] === true;
      const subcommand = keepsConstraint ? 'move-with-constraint' : 'move';
      const describeUnmet = (latestView: LabView) => {
        const promotedNodes = listPromotedNodes(latestView);
        if (promotedNodes.includes(node)) return describeMissingPromotion(latestView);
        return describeUnresponsivePacemaker(latestView) ?? `promoted on ${promotedNodes.join() || 'no node'}`;
      };
      return [
        ...pacemakerSwitchoverGuardSteps(
          view,
          { to: node },
          getActionConsent('move', actionRequest, keepsConstraint ? { keep: true } : {}),
        ),
        commandsStep(
          'move',
          `Move the promoted role to ${node}`,
          [[pcs(executingNode, `resource ${subcommand} ${ovndbClone}`, node, '--promoted', '--wait=60')]],
          { timeout: 90_000 },
        ),
        {
          node,
          ...waitForEffectStep(
            executingNode,
            `Wait until ${node} is promoted and has the address`,
            describeUnmet,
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
      const executingNode = chooseControlNode(actionRequest);
      return [
        commandsStep('clear', 'Clear the constraints of moves', [[pcs(executingNode, `resource clear ${ovndbClone}`)]]),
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
      const executingNode = chooseControlNode(actionRequest);
      const onlineNodes = (actionRequest.view?.members ?? [])
        .filter(({ status }) => status === 'online')
        .map(({ name }) => name);
      return [
        ...staleTakeoverGuardSteps(actionRequest.view, onlineNodes, getActionConsent('cleanup', actionRequest)),
        commandsStep('cleanup', 'Clean up all resources', [[pcs(executingNode, 'resource cleanup')]]),
        waitForEffectStep(
          executingNode,
          'Wait until there are no failures and one node is promoted',
          (latestView) => {
            const unresponsiveReason = describeUnresponsivePacemaker(latestView);
            if (unresponsiveReason !== null) return unresponsiveReason;
            const failureCount = latestView.warnings.filter(({ code }) => code === 'resource/failed').length;
            return failureCount > 0
              ? `${failureCount} ${failureCount === 1 ? 'failure is' : 'failures are'} still listed`
              : describeMissingPromotion(latestView);
          },
          (latestView) => `${listPromotedNodes(latestView).join()} is promoted`,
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
      const executingNode = chooseControlNode(actionRequest);
      return [
        commandsStep('scores', 'Show the scores', [[nodeCommand(executingNode, 'crm_simulate', '-sL')]]),
        {
          ...waitForEffectStep(
            executingNode,
            'Explain the result',
            (latestView) => {
              const isPlacementKnown = describePlacement(latestView.entities?.entities ?? []) !== '';
              return isPlacementKnown ? null : 'the scores are not known yet';
            },
            (latestView) => describePlacement(latestView.entities?.entities ?? []),
          ),
          timeout: 20_000,
        },
      ];
    },
  },
];

/**
 * Joins the observer's explanations of where the databases and the virtual IP address run. Empty while they are
 * unknown.
 */
function describePlacement(entities: readonly EntityView[]): string {
  return [ovndbResource, virtualIpResource]
    .flatMap((name) => {
      const explanation = entities.find((one) => one.name === name)?.facts.find(({ id }) => id === 'placement')?.value;
      return explanation === undefined ? [] : [`${name}: ${explanation}`];
    })
    .join(' ');
}
