import { assertNever } from '../../../../shared/errors.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { planRestOfLoad } from '../data/plan-load.ts';
import type { RunsDeps } from '../deps.ts';
import type { RunPlanner } from '../plans.ts';
import { planReplace, planRestOfReplace } from '../replace-member.ts';
import type { RunPlan } from '../run-plan.ts';
import { inspectLab } from '../read-lab.ts';
import { planRestOfMove } from '../rollout/finish-move.ts';

/**
 * Before a run starts, stores its *open change*: the record (`resumeRecord`) that tells `quorate finish` how to
 * complete the run if it is interrupted. The record lists the containers that the lab has at the change's point of no
 * return, and only *applies* while the lab has those.
 * If the plan has no record, an earlier one that does not apply is removed, because this run could by chance make it
 * apply.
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
  await openChanges?.removeUnlessApplicable(lab, () => labs.requireResources(lab));
}

/**
 * Plans what `quorate finish` does to complete a change that was interrupted past its point of no return. Returns null
 * if there is no such change.
 */
export async function planRestOfChange(
  deps: RunsDeps,
  plans: RunPlanner,
  lab: string,
  firstFollowUpNumber?: number,
): Promise<RunPlan | null> {
  const openChange = await deps.openChanges?.findApplicable(lab, () => deps.labs.requireResources(lab));
  const { rest: remainingWork, title = '' } = openChange ?? {};
  switch (remainingWork?.do) {
    // No record applies, but the replacement of a node may have been interrupted just before its point of no return.
    // Data that is due is loaded after whatever else `finish` does.
    case undefined:
    case 'restore-snapshot':
    case 'load-initial-data':
      return planForHalfRemovedNode(deps, plans, lab);
    case 'replace-member':
      return planRestOfReplace(deps, plans, lab, remainingWork);
    case 'action':
      return plans.action(lab, {
        action: remainingWork.action,
        node: remainingWork.node ?? undefined,
        settings: remainingWork.settings,
      });
    case 'load-data':
      return planRestOfLoad(deps, lab, { title, ...remainingWork }, () => plans.finish(lab, firstFollowUpNumber));
    case 'move-node':
      return planRestOfMove(deps, lab);
    default:
      return assertNever(remainingWork);
  }
}

/**
 * Handles a replacement that was interrupted before the node's old container was removed. If the node had already left
 * its cluster, it cannot rejoin with its data, so the replacement is planned again, including its guard. Returns null
 * if there is no such replacement, or if the node may still be a member.
 */
async function planForHalfRemovedNode(deps: RunsDeps, plans: RunPlanner, lab: string): Promise<RunPlan | null> {
  const node = (await deps.openChanges?.findHalfRemovedNode(lab, () => deps.labs.requireResources(lab))) ?? null;
  if (node === null) return null;
  const { view } = await inspectLab(deps, lab);
  const hasLeft = view?.databases.some(({ replicas }) => replicas.some((replica) => provesNodeHasLeft(replica, node)));
  return hasLeft === true ? planReplace(deps, plans, lab, { node, force: false }) : null;
}

/**
 * Whether a replica is a responding leader whose list of servers lacks the node. The list proves nothing if it is
 * empty, or has a server whose node is unknown.
 */
function provesNodeHasLeft({ answers, leads, servers }: Replica, node: string): boolean {
  const isRespondingLeader = answers && leads === true;
  return (
    isRespondingLeader && servers.length > 0 && servers.every((server) => server.node !== null && server.node !== node)
  );
}
