import { assertNever } from '../../../../shared/errors.ts';
import { planRestOfLoad } from '../data/plan-load.ts';
import type { RunsDeps } from '../deps.ts';
import type { RunPlanner } from '../plans.ts';
import { planReplace, planRestOfReplace } from '../replace-member.ts';
import type { RunPlan } from '../run-plan.ts';
import { inspectLab } from '../read-lab.ts';

/**
 * Before a run starts, stores the plan's `resumeRecord`, which tells `quorate finish` how to complete the run if it is
 * interrupted. If the plan has none, an earlier record that no longer applies to the lab is removed, because this run
 * could by chance make that record apply again.
 */
export async function recordOpenChange(
  { openChanges, labs }: RunsDeps,
  lab: string,
  { resumeRecord }: RunPlan,
): Promise<void> {
  if (resumeRecord !== undefined) {
    await openChanges?.store(lab, resumeRecord);
    return;
  }
  const applicableRecord = await openChanges?.findApplicable(lab, () => labs.requireResources(lab));
  if (applicableRecord === null) await openChanges?.remove(lab);
}

/**
 * Plans what `quorate finish` does to complete a change that was interrupted past its point of no return. Returns null
 * if there is no such change.
 */
export async function planRestOfChange(deps: RunsDeps, plans: RunPlanner, lab: string): Promise<RunPlan | null> {
  const { rest: remainingWork, title = '' } =
    (await deps.openChanges?.findApplicable(lab, () => deps.labs.requireResources(lab))) ?? {};
  switch (remainingWork?.do) {
    // No record applies, but the replacement of a node may have been interrupted just before its point of no return.
    case undefined:
      return planForHalfRemovedNode(deps, plans, lab);
    case 'replace-member':
      return planRestOfReplace(deps, plans, lab, remainingWork.node);
    case 'action':
      return plans.action(lab, {
        action: remainingWork.action,
        node: remainingWork.node ?? undefined,
        settings: remainingWork.settings,
      });
    case 'load-data':
      return planRestOfLoad(deps, lab, title);
    default:
      return assertNever(remainingWork);
  }
}

/**
 * Handles a replacement that was interrupted after the node had left its cluster, but before its container was removed.
 * Such a node cannot rejoin with its data, so the replacement is planned again, including its guard. Returns null if
 * the node is still a member.
 */
async function planForHalfRemovedNode(deps: RunsDeps, plans: RunPlanner, lab: string): Promise<RunPlan | null> {
  const node = (await deps.openChanges?.findHalfRemovedNode(lab, () => deps.labs.requireResources(lab))) ?? null;
  if (node === null) return null;
  const { view } = await inspectLab(deps, lab);
  // A leader's list of members proves that the node has left, unless it is empty or has unidentified members.
  const hasLeft = view?.databases.some(({ replicas }) =>
    replicas.some(({ answers, leads, servers: members }) => {
      const isRespondingLeader = answers && leads === true;
      return (
        isRespondingLeader &&
        members.length > 0 &&
        members.every((member) => member.node !== null && member.node !== node)
      );
    }),
  );
  return hasLeft === true ? planReplace(deps, plans, lab, { node, force: false }) : null;
}
