import { formatFinishRestoreTitle } from '../../../../shared/model/snapshot.ts';
import type { RunsDeps } from '../deps.ts';
import type { RunPlan } from '../run-plan.ts';
import { isSnapshotComplete } from '../snapshots/snapshot-store.ts';
import { isProofSnapshot, needsSnapshotRestore } from '../snapshots/proof-snapshots.ts';
import { planRestore, buildRemoveProofSnapshotStep } from '../snapshots/restore.ts';

/**
 * Plans what `quorate finish` does after an interrupted proof, and returns null if
 * there was none. The plan restores the snapshot, so nodes that were stopped when it was taken stay stopped. If a
 * proof needs no restore, the plan only removes its snapshot.
 */
export async function planSnapshotRollback(deps: RunsDeps, lab: string): Promise<RunPlan | null> {
  const snapshot = (await deps.engine.snapshots.list(lab)).find(isProofSnapshot);
  if (snapshot === undefined) return null;
  const title = formatFinishRestoreTitle(lab, snapshot.name);
  // A proof takes a snapshot before it kills nodes, and removes it at the end. Restoring it can be skipped in three
  // cases:
  // - The snapshot is still being taken, so nothing was killed yet.
  // - The snapshot is incomplete, because its removal has begun.
  // - The proof has recorded each kill, so the kills can be undone directly.
  const canSkipRestore =
    isProofSnapshot(snapshot) &&
    (snapshot.operationInProgress === 'take' || !isSnapshotComplete(snapshot) || !needsSnapshotRestore(snapshot));
  if (!canSkipRestore) return { ...(await planRestore(deps, lab, snapshot.name)), title };
  const steps = [buildRemoveProofSnapshotStep(deps.engine, snapshot)];
  return {
    kind: 'restore-snapshot',
    lab,
    title: `End the proof in ${lab}`,
    snapshot: snapshot.name,
    steps,
    replan: () => Promise.resolve(steps),
    // No terminals are closed.
    closeTerminals: () => 0,
  };
}
