import { LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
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
 * The actions for the maintenance of a Pacemaker node. Here "standby" is Pacemaker's term, not the role of a replica: a
 * node in standby runs no resources, but stays a member and votes. A node whose cluster is stopped leaves the
 * membership.
 * Each plan has three parts:
 * 1. A guard. If the node gives up its resources, `pacemakerSwitchoverGuardSteps` checks that promoting another node
 *    loses no rows. If it returns, `staleTakeoverGuardSteps` checks that no constraint promotes its stale replica.
 * 2. One `pcs` command.
 * 3. A wait (`waitForEffectStep`). Its first callback returns what is still missing, or null when the wait is over. Its
 *    second describes the result.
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
      if (isInStandby(view, node))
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
          (latestView) =>
            describeUnfinishedStandby(latestView, node) ??
            (hasOtherOnlineMember ? describeMissingPromotion(latestView) : null),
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
    hasNothingToDo: (actionRequest) => !isInStandby(actionRequest.view, requireClusterMember(actionRequest)),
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
    hasNothingToDo: (actionRequest) => isOffline(actionRequest.view, requireClusterMember(actionRequest)),
    plan: (actionRequest) => {
      const node = requireClusterMember(actionRequest);
      const executingNode = chooseControlNode(actionRequest, /* excludedNode */ node);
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
          (latestView) => (isOffline(latestView, node) ? null : describePacemakerNode(latestView, node)),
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

/** Also true for statuses such as `standby (with active resources)`. */
function isInStandby(view: LabView | null, node: string): boolean {
  return getPacemakerNodeStatus(view, node)?.startsWith('standby') === true;
}

/** Also true for the status `OFFLINE (standby)`. */
function isOffline(view: LabView | null, node: string): boolean {
  return getPacemakerNodeStatus(view, node)?.startsWith('OFFLINE') === true;
}

/** Describes what is missing until a node is in standby and runs no resources. Returns null if nothing is. */
function describeUnfinishedStandby(view: LabView, node: string): string | null {
  if (getPacemakerNodeStatus(view, node) !== 'standby') return describePacemakerNode(view, node);
  // In a view, Pacemaker's resources are called entities. `on` lists where each one runs.
  const resources = view.entities?.entities ?? [];
  const remainingResources = resources.filter(({ on }) => on.some((placement) => placement.node === node));
  if (remainingResources.length === 0) return null;
  return `still on ${node}: ${remainingResources.map(({ name }) => name).join(', ')}`;
}
