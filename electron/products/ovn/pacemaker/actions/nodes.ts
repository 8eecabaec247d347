import { LabError } from '../../../../../shared/errors.ts';
import { actionRemedy, quoted } from '../../../../../shared/verdict/remedy.ts';
import { nodeAction, type RecipeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../../core/recipes/commands.ts';
import { consentTo, forceParameter } from '../../../../core/recipes/losses.ts';
import { pcs } from '../commands.ts';
import { promotedIn, missingPromotion } from '../health.ts';
import { memberOf, nodeWords, settled, statusOf, controlNode } from './members.ts';
import { compareSteps } from '../keep-rows.ts';
import { returnSteps } from '../takeover.ts';

/**
 * The actions for the maintenance of a Pacemaker node. A node in standby stays a member and votes. A node whose cluster
 * is stopped leaves the membership.
 */
export const nodeActions: readonly RecipeAction[] = [
  nodeAction({
    info: {
      id: 'standby',
      title: 'Put NODE in standby',
      help: 'Moves the resources of the node elsewhere, or stops them. The node remains a member and votes.',
      group: 'Nodes',
      parameters: [forceParameter],
    },
    plan: (actionRequest) => {
      const node = memberOf(actionRequest);
      const executingNode = controlNode(actionRequest);
      const { view } = actionRequest;
      if (statusOf(view, node)?.startsWith('standby') === true)
        throw new LabError('input/invalid', `${node} is already in standby.`, {
          field: 'node',
          fix: `To end its standby: ${quoted(actionRequest.request.name, actionRemedy('unstandby', node))}`,
        });
      const others = (view?.members ?? []).filter(({ name, status }) => name !== node && status === 'online');
      return [
        ...compareSteps(view, { from: node }, consentTo('standby', actionRequest)),
        commandsStep('standby', `Put ${node} in standby`, [[pcs(executingNode, 'node standby', node)]]),
        settled(
          executingNode,
          'Wait until it has no resources',
          (latestView) => {
            if (statusOf(latestView, node) !== 'standby') return nodeWords(latestView, node);
            const remainingResources = (latestView.entities?.entities ?? []).filter((one) =>
              one.on.some((place) => place.node === node),
            );
            if (remainingResources.length > 0)
              return `still on ${node}: ${remainingResources.map(({ name }) => name).join(', ')}`;
            return others.length === 0 ? null : missingPromotion(latestView);
          },
          (latestView) =>
            others.length === 0 ? 'there is no other node to promote' : `${promotedIn(latestView).join()} is promoted`,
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
      statusOf(actionRequest.view, memberOf(actionRequest))?.startsWith('standby') !== true,
    plan: (actionRequest) => {
      const node = memberOf(actionRequest);
      const executingNode = controlNode(actionRequest);
      return [
        ...returnSteps(actionRequest.view, [node], consentTo('unstandby', actionRequest)),
        commandsStep('unstandby', `End the standby of ${node}`, [[pcs(executingNode, 'node unstandby', node)]]),
        settled(
          executingNode,
          `Wait until ${node} is online and one node is promoted`,
          (latestView) =>
            statusOf(latestView, node) === 'online' ? missingPromotion(latestView) : nodeWords(latestView, node),
          (latestView) => `${promotedIn(latestView).join()} is promoted`,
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
      statusOf(actionRequest.view, memberOf(actionRequest))?.startsWith('OFFLINE') === true,
    plan: (actionRequest) => {
      const node = memberOf(actionRequest);
      const executingNode = controlNode(actionRequest, node);
      return [
        ...compareSteps(actionRequest.view, { from: node }, consentTo('stop-cluster', actionRequest)),
        commandsStep('stop', `Stop the cluster on ${node}`, [[pcs(executingNode, 'cluster stop', node)]], {
          timeout: 120_000,
        }),
        settled(
          executingNode,
          `Wait until ${node} has left the membership`,
          (latestView) =>
            statusOf(latestView, node)?.startsWith('OFFLINE') === true ? null : nodeWords(latestView, node),
          (latestView) => `${promotedIn(latestView).join() || 'No node'} is promoted`,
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
    hasNothingToDo: (actionRequest) => statusOf(actionRequest.view, memberOf(actionRequest)) === 'online',
    plan: (actionRequest) => {
      // The command runs on the node itself, because the cluster may not run anywhere else.
      const node = memberOf(actionRequest);
      return [
        ...returnSteps(actionRequest.view, [node], consentTo('start-cluster', actionRequest)),
        commandsStep('start', `Start the cluster on ${node}`, [[pcs(node, 'cluster start')]]),
        settled(
          node,
          `Wait until ${node} is online`,
          (latestView) => (statusOf(latestView, node) === 'online' ? null : nodeWords(latestView, node)),
          (latestView) => `${promotedIn(latestView).join() || 'No node'} is promoted`,
        ),
      ];
    },
  }),
];
