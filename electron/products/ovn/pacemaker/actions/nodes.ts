import { LabError } from '../../../../../shared/errors.ts';
import { actionRemedy, quoteRemedy } from '../../../../../shared/verdict/remedy.ts';
import { nodeAction, type RecipeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../../core/recipes/commands.ts';
import { getActionConsent, forceParameter } from '../../../../core/recipes/losses.ts';
import { pcs } from '../commands.ts';
import { listPromotedNodes, describeMissingPromotion } from '../health.ts';
import {
  requireClusterMember,
  describePacemakerNode,
  waitForEffectStep,
  getPacemakerNodeStatus,
  chooseControlNode,
} from './members.ts';
import { pacemakerSwitchoverGuardSteps } from '../switchover-guard.ts';
import { staleTakeoverGuardSteps } from '../takeover.ts';

/**
 * The actions for the maintenance of a Pacemaker node. A node in standby stays a member and votes. A node whose cluster
 * is stopped leaves the membership.
 */
export const pacemakerNodeActions: readonly RecipeAction[] = [
  nodeAction({
    info: {
      id: 'standby',
      title: 'Put NODE in standby',
      help: 'Moves the resources of the node elsewhere, or stops them. The node remains a member and votes.',
      group: 'Nodes',
      parameters: [forceParameter],
    },
    plan: (actionRequest) => {
      const node = requireClusterMember(actionRequest);
      const executingNode = chooseControlNode(actionRequest);
      const { view } = actionRequest;
      if (getPacemakerNodeStatus(view, node)?.startsWith('standby') === true)
        throw new LabError('input/invalid', `${node} is already in standby.`, {
          field: 'node',
          fix: `To end its standby: ${quoteRemedy(actionRequest.request.name, actionRemedy('unstandby', node))}`,
        });
      const hasOtherOnlineMember = (view?.members ?? []).some(
        ({ name, status }) => name !== node && status === 'online',
      );
      return [
        ...pacemakerSwitchoverGuardSteps(view, { from: node }, getActionConsent('standby', actionRequest)),
        commandsStep('standby', `Put ${node} in standby`, [[pcs(executingNode, 'node standby', node)]]),
        waitForEffectStep(
          executingNode,
          'Wait until it has no resources',
          (latestView) => {
            if (getPacemakerNodeStatus(latestView, node) !== 'standby') return describePacemakerNode(latestView, node);
            const remainingResources = (latestView.entities?.entities ?? []).filter((resource) =>
              resource.on.some((placement) => placement.node === node),
            );
            if (remainingResources.length > 0)
              return `still on ${node}: ${remainingResources.map(({ name }) => name).join(', ')}`;
            return hasOtherOnlineMember ? describeMissingPromotion(latestView) : null;
          },
          (latestView) =>
            hasOtherOnlineMember
              ? `${listPromotedNodes(latestView).join()} is promoted`
              : 'there is no other node to promote',
        ),
      ];
    },
  }),
  nodeAction({
    info: {
      id: 'unstandby',
      title: 'End the standby of NODE',
      help: 'Lets the node run resources again. Its servers come back as backups. The promoted role does not move back. Refused if a constraint would move it, because that erases the writes that the node has missed.',
      group: 'Nodes',
      parameters: [forceParameter],
    },
    hasNothingToDo: (actionRequest) =>
      getPacemakerNodeStatus(actionRequest.view, requireClusterMember(actionRequest))?.startsWith('standby') !== true,
    plan: (actionRequest) => {
      const node = requireClusterMember(actionRequest);
      const executingNode = chooseControlNode(actionRequest);
      return [
        ...staleTakeoverGuardSteps(actionRequest.view, [node], getActionConsent('unstandby', actionRequest)),
        commandsStep('unstandby', `End the standby of ${node}`, [[pcs(executingNode, 'node unstandby', node)]]),
        waitForEffectStep(
          executingNode,
          `Wait until ${node} is online and one node is promoted`,
          (latestView) =>
            getPacemakerNodeStatus(latestView, node) === 'online'
              ? describeMissingPromotion(latestView)
              : describePacemakerNode(latestView, node),
          (latestView) => `${listPromotedNodes(latestView).join()} is promoted`,
        ),
      ];
    },
  }),
  nodeAction({
    info: {
      id: 'stop-cluster',
      title: 'Stop the cluster on NODE',
      help: 'Moves the resources of the node elsewhere, then stops Pacemaker and Corosync. The node leaves the membership and no longer votes.',
      group: 'Nodes',
      parameters: [forceParameter],
    },
    hasNothingToDo: (actionRequest) =>
      getPacemakerNodeStatus(actionRequest.view, requireClusterMember(actionRequest))?.startsWith('OFFLINE') === true,
    plan: (actionRequest) => {
      const node = requireClusterMember(actionRequest);
      const executingNode = chooseControlNode(actionRequest, node);
      return [
        ...pacemakerSwitchoverGuardSteps(
          actionRequest.view,
          { from: node },
          getActionConsent('stop-cluster', actionRequest),
        ),
        commandsStep('stop', `Stop the cluster on ${node}`, [[pcs(executingNode, 'cluster stop', node)]], {
          timeout: 120_000,
        }),
        waitForEffectStep(
          executingNode,
          `Wait until ${node} has left the membership`,
          (latestView) =>
            getPacemakerNodeStatus(latestView, node)?.startsWith('OFFLINE') === true
              ? null
              : describePacemakerNode(latestView, node),
          (latestView) => `${listPromotedNodes(latestView).join() || 'No node'} is promoted`,
        ),
      ];
    },
  }),
  nodeAction({
    info: {
      id: 'start-cluster',
      title: 'Start the cluster on NODE',
      repairs: 'server',
      help: 'Starts Corosync and Pacemaker if they were stopped. The node joins again, and its servers replicate from the promoted ones.',
      group: 'Nodes',
      parameters: [forceParameter],
    },
    hasNothingToDo: (actionRequest) =>
      getPacemakerNodeStatus(actionRequest.view, requireClusterMember(actionRequest)) === 'online',
    plan: (actionRequest) => {
      // The command runs on the node itself, because the cluster may be stopped on all other nodes.
      const node = requireClusterMember(actionRequest);
      return [
        ...staleTakeoverGuardSteps(actionRequest.view, [node], getActionConsent('start-cluster', actionRequest)),
        commandsStep('start', `Start the cluster on ${node}`, [[pcs(node, 'cluster start')]]),
        waitForEffectStep(
          node,
          `Wait until ${node} is online`,
          (latestView) =>
            getPacemakerNodeStatus(latestView, node) === 'online' ? null : describePacemakerNode(latestView, node),
          (latestView) => `${listPromotedNodes(latestView).join() || 'No node'} is promoted`,
        ),
      ];
    },
  }),
];
