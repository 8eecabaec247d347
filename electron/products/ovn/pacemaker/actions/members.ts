import { LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { StepOf } from '../../../../core/steps/step.ts';
import type { ActionRequest, NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeCommand } from '../../../../core/recipes/commands.ts';
import { balancerNode } from '../balancer.ts';
import { listCorosyncNodes } from '../deploy.ts';
import { choosePacemakerPeer } from '../resize.ts';
import { describeUnresponsivePacemaker } from '../unresponsive.ts';

/**
 * How long an action may take to have its effect. A failover takes 5 to 10 s, and stopping a resource up to 20 s (the
 * timeout of its agent).
 */
const effectTimeoutMs = 90_000;

/**
 * Returns the node that an action applies to.
 * @throws LabError 'input/invalid' for the balancer, which is not a member
 */
export function requireClusterMember({ node }: NodeActionRequest): string {
  if (node === balancerNode)
    throw new LabError('input/invalid', `${node} is not a member of the cluster. Pacemaker does not run on it.`, {
      field: 'node',
    });
  return node;
}

/**
 * Chooses a node on which commands for the whole Pacemaker cluster can run.
 * @param excludedNode a node that must not be chosen; by default none
 * @throws LabError 'node/not-running' if there is none, 'source/silent' if that is unknown
 */
export function chooseControlNode(request: ActionRequest, excludedNode = ''): string {
  return choosePacemakerPeer(request, listCorosyncNodes(request), excludedNode);
}

/**
 * Returns the status of a node in Pacemaker, e.g. `online` or `standby`. Returns null if it is not a member, or if that
 * is unknown.
 */
export const getPacemakerNodeStatus = (view: LabView | null, node: string): string | null =>
  view?.members.find(({ name }) => name === node)?.status ?? null;

/** Describes the status of a node for a waiting step, e.g. `node-2 is pending`. */
export function describePacemakerNode(view: LabView, node: string): string {
  const status = getPacemakerNodeStatus(view, node);
  return status === null
    ? (describeUnresponsivePacemaker(view) ?? `${node} is not a member of the cluster`)
    : `${node} is ${status}`;
}

/**
 * Returns the last step of an action, which waits until the action has had its effect.
 * @param unmet returns what is still missing, or null when the wait is over
 */
export function waitForEffectStep(
  executingNode: string,
  title: string,
  unmet: (view: LabView) => string | null,
  describeResult: (view: LabView) => string,
): StepOf<'wait'> {
  const script = [nodeCommand(executingNode, 'crm_resource', '--wait', '--timeout=90')];
  return {
    kind: 'wait',
    id: 'settled',
    title,
    timeout: effectTimeoutMs,
    unmet,
    describeResult,
    exportedCommands: script,
  };
}
