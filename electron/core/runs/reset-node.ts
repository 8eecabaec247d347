import { LabError } from '../../../shared/errors.ts';
import { quoteRemedy } from '../../../shared/verdict/remedy.ts';
import { listUnobservedMembers, refuseSilence } from '../forming/silence.ts';
import { hasJoined, shouldFormCluster } from '../recipes/by-hand.ts';
import type { RemovalRequest } from '../recipes/lab.ts';
import type { RunsDeps } from './deps.ts';
import type { RunPlanner } from './plans.ts';
import { readLab } from './read-lab.ts';
import { planReplace } from './replace-member.ts';
import type { RunPlan } from './run-plan.ts';

/**
 * Plans `quorate member replace --step-by-step`: an empty node takes the place of the old one, and the user joins it.
 * As long as there is no cluster that the node could leave and join, it is deployed again like the others.
 * @throws LabError 'input/*' or 'source/silent' before anything is changed
 */
export async function planReset(
  deps: RunsDeps,
  planner: RunPlanner,
  lab: string,
  { node, force }: RemovalRequest,
): Promise<RunPlan> {
  const { request, view, resources } = await readLab(deps, lab);
  const hasCluster = view?.nodes.some(({ name }) => name !== node && hasJoined(view, name)) === true;
  const exists = resources.nodes.some((container) => container.node === node);
  if (hasCluster || !exists || shouldFormCluster(request))
    return planReplace(deps, planner, lab, { node, force, isStepByStep: true });
  if (view !== null) refuseSilence(listUnobservedMembers(view).filter((name) => name !== node));
  if (!force)
    throw new LabError('input/invalid', `No other node is a member, so what ${node} has exists nowhere else.`, {
      field: 'node',
      reason: 'loses-data',
      fix: `To erase it: ${quoteRemedy(lab, { do: 'replace-member', node, force: true }).slice(0, -1)} --step-by-step\``,
    });
  const plan = await planner.finish(lab);
  const steps = plan.steps.map((step) => (step.kind === 'nodes' ? { ...step, replacedNodes: [node] } : step));
  return { ...plan, title: `Reset ${node} in ${lab}`, steps };
}
