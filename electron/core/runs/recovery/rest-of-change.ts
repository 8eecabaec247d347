import { assertNever } from '../../../../shared/errors.ts';
import { planRestOfLoad } from '../data/plan-load.ts';
import type { RunsDeps } from '../deps.ts';
import type { RunPlanner } from '../plans.ts';
import { planReplace, planRestOfReplace } from '../replace-member.ts';
import type { RunPlan } from '../run-plan.ts';
import { inspectLab } from '../read-lab.ts';

/**
 * Before a run starts, stores the plan's `open` record, which tells `quorate finish` how to complete the run if it is
 * interrupted. If the plan has no such record, removes any stale record of an earlier change, because this run could by
 * chance bring the lab into the state that the stale record expects.
 */
export async function recordOpenChange({ openChanges, labs }: RunsDeps, lab: string, { open }: RunPlan): Promise<void> {
  if (open !== undefined) {
    await openChanges?.store(lab, open);
    return;
  }
  const applicableRecord = await openChanges?.findApplicable(lab, () => labs.find(lab));
  if (applicableRecord === null) await openChanges?.forget(lab);
}

/**
 * Plans what `quorate finish` does to complete a change that was interrupted past its point of no return. Returns null
 * if there is no such change.
 */
export async function planRestOfChange(deps: RunsDeps, plans: RunPlanner, lab: string): Promise<RunPlan | null> {
  const { rest, title = '' } = (await deps.openChanges?.findApplicable(lab, () => deps.labs.find(lab))) ?? {};
  switch (rest?.do) {
    // No record applies, but a replacement may have been interrupted just before its point of no return.
    case undefined:
      return planHalfRemoved(deps, plans, lab);
    case 'replace-member':
      return planRestOfReplace(deps, plans, lab, rest.node);
    case 'action':
      return plans.action(lab, { action: rest.action, node: rest.node ?? undefined, settings: rest.settings });
    case 'load-data':
      return planRestOfLoad(deps, lab, title);
    default:
      return assertNever(rest);
  }
}

/**
 * Handles a replacement that was interrupted after the node had left its cluster, but before its container was removed.
 * Such a node cannot rejoin with its data, so the replacement is planned again, including its guard. Returns null if
 * the node is still a member.
 */
async function planHalfRemoved(deps: RunsDeps, plans: RunPlanner, lab: string): Promise<RunPlan | null> {
  const node = (await deps.openChanges?.findHalfRemovedNode(lab, () => deps.labs.find(lab))) ?? null;
  if (node === null) return null;
  const { view } = await inspectLab(deps, lab);
  // The node has left if a leader lists its members, all of them are known nodes, and this node is not among them.
  const hasLeft = view?.databases.some(({ replicas }) =>
    replicas.some(
      ({ answers, leads, servers }) =>
        answers &&
        leads === true &&
        servers.length > 0 &&
        servers.every((one) => one.node !== null && one.node !== node),
    ),
  );
  return hasLeft === true ? planReplace(deps, plans, lab, { node, force: false }) : null;
}
