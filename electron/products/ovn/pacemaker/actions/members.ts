import { LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { StepOf } from '../../../../core/steps/step.ts';
import type { ActionRequest, NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { on } from '../../../../core/recipes/commands.ts';
import { balancer } from '../balancer.ts';
import { configuredOf } from '../deploy.ts';
import { peerOf } from '../resize.ts';
import { unmetResponse } from '../unresponsive.ts';

/** Milliseconds. A failover takes 5 to 10 s, and stopping a resource up to 20 s (the timeout of its agent). */
const settleTimeout = 90_000;

/** The node of an action. @throws LabError 'input/invalid' for the balancer, which is not a member */
export function memberOf({ node }: NodeActionRequest): string {
  if (node === balancer)
    throw new LabError('input/invalid', `${node} is not a member of the cluster. Pacemaker does not run on it.`, {
      field: 'node',
    });
  return node;
}

/**
 * A node on which commands for the whole cluster can run.
 * @throws LabError 'node/not-running' if there is none, 'source/silent' if that is unknown
 */
export function controlNode(lab: ActionRequest, but = ''): string {
  return peerOf(lab, configuredOf(lab), but);
}

/** Status of a node in Pacemaker, e.g. `online` or `standby`. Null if it is not a member, or if that is unknown. */
export const statusOf = (view: LabView | null, node: string): string | null =>
  view?.members.find(({ name }) => name === node)?.status ?? null;

/** Status of a node in words, for an action that waits, e.g. `node-2 is pending`. */
export function nodeWords(view: LabView, node: string): string {
  const status = statusOf(view, node);
  return status === null ? (unmetResponse(view) ?? `${node} is not a member of the cluster`) : `${node} is ${status}`;
}

/** Waits until the action has had its effect. */
export function settled(
  by: string,
  title: string,
  unmet: (view: LabView) => string | null,
  tells: (view: LabView) => string,
): StepOf<'wait'> {
  const script = [on(by, 'crm_resource', '--wait', '--timeout=90')];
  return { kind: 'wait', id: 'settled', title, timeout: settleTimeout, unmet, tells, script };
}
