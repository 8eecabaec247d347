import { formatFinishRestoreTitle, formatRestoreAdvice } from '../../../../shared/model/snapshot.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { labelKeys } from '../../../engines/labels.ts';
import type { RunsDeps } from '../deps.ts';
import { guardNodeReturn } from '../guard-nodes.ts';
import type { RunPlan } from '../run-plan.ts';
import { buildClearMarkerStep, planRestore } from '../snapshots/restore.ts';
import { getNodeChangeTime } from './open-changes.ts';

/** Whether a container has ever been started. One that was restored as stopped has that state without having run. */
function hasRun({ state, labels, exitCode, lastStartedAt }: FoundNode): boolean {
  if (state === 'created' || state === 'gone') return false;
  return (
    state !== 'stopped' || labels[labelKeys.staysStopped] === undefined || exitCode !== null || lastStartedAt != null
  );
}

/**
 * Plans what `quorate finish` does after an interrupted restore, or returns null if there was none. It removes no
 * container that has run since the restore began, because clients may have written to it:
 * - If an old container has run since, the restore is left out, and the run continues with `planOtherwise`.
 * - If a restored container has run, the restore continues with the containers that it has created.
 */
export async function planRestOfRestore(
  deps: RunsDeps,
  lab: string,
  planOtherwise: () => Promise<RunPlan>,
): Promise<RunPlan | null> {
  const snapshots = await deps.engine.snapshots.list(lab);
  const name = snapshots.find(({ operationInProgress }) => operationInProgress === 'restore')?.name;
  if (name === undefined) return null;
  const change = await deps.openChanges?.readStored(lab);
  const replacedNodes = change?.rest.do === 'restore-snapshot' ? change.retained : undefined;
  const findReplaced = (node: FoundNode) => replacedNodes?.find(({ id }) => id === node.id);
  // Without the record, the label has to do, although an earlier restore of the same snapshot has set it too.
  const isRestored = (node: FoundNode) =>
    replacedNodes === undefined ? node.labels[labelKeys.snapshot] === name : findReplaced(node) === undefined;
  const hasStayedStopped = (node: FoundNode) =>
    node.state === 'stopped' && findReplaced(node)?.since === getNodeChangeTime(node);
  const usedNodes = (await deps.engine.list(lab)).nodes.filter((node) => hasRun(node) && !hasStayedStopped(node));
  if (usedNodes.every(isRestored)) {
    const stoppedNodes = usedNodes.filter(({ state }) => state === 'stopped').map(({ node }) => node);
    if (stoppedNodes.length > 0) await guardNodeReturn(deps, lab, 'start', stoppedNodes, { isImplied: true });
    const plan = await planRestore(deps, lab, name, usedNodes);
    // A retry would remove the containers that this run starts.
    const replan = async () => (await planRestOfRestore(deps, lab, planOtherwise))?.steps ?? null;
    return { ...plan, replan, title: formatFinishRestoreTitle(lab, name) };
  }
  const leaveOut = {
    ...buildClearMarkerStep(deps, { lab, name }),
    title: `Leave out the restore of ${name}`,
    note: `clients may have written since it was interrupted. ${formatRestoreAdvice(lab, name)} erases those writes`,
  };
  return {
    kind: 'finish',
    lab,
    title: `Finish ${lab}`,
    steps: [leaveOut],
    replan: () => Promise.resolve(null),
    planNext: planOtherwise,
    closeTerminals: () => 0,
  };
}
