import { finishRestoreTitle } from '../../../../shared/model/snapshot.ts';
import type { RunsDeps } from '../deps.ts';
import type { RunPlan } from '../run-plan.ts';
import { isSnapshotComplete } from '../snapshots/snapshot-store.ts';
import { isProofSnapshot, needsSnapshotRestore } from '../snapshots/proof-snapshots.ts';
import { planRestore, removeProofSnapshotStep } from '../snapshots/restore.ts';

/**
 * Plans what `quorate finish` does after an interrupted restore or proof. If necessary the lab is restored from the
 * snapshot, so nodes that were stopped when it was taken stay stopped. Returns null if neither was interrupted.
 */
export async function planSnapshotRollback(deps: RunsDeps, lab: string): Promise<RunPlan | null> {
  const snapshots = await deps.engine.snapshots.list(lab);
  const snapshot = snapshots.find(({ underWay }) => underWay === 'restore') ?? snapshots.find(isProofSnapshot);
  if (snapshot === undefined) return null;
  const title = finishRestoreTitle(lab, snapshot.name);
  // A proof takes a snapshot before it kills nodes. Restoring that snapshot can be skipped in two cases:
  // - The proof has killed nothing: its snapshot is still being taken, or is already partly removed.
  // - The proof has recorded each kill, so a kill can be undone directly.
  const canSkipRestore =
    isProofSnapshot(snapshot) &&
    (snapshot.underWay === 'take' || !isSnapshotComplete(snapshot) || !needsSnapshotRestore(snapshot));
  if (!canSkipRestore) return { ...(await planRestore(deps, lab, snapshot.name)), title };
  const steps = [removeProofSnapshotStep(deps.engine, snapshot)];
  return {
    kind: 'restore-snapshot',
    lab,
    title: `End the proof in ${lab}`,
    snapshot: snapshot.name,
    steps,
    replan: () => Promise.resolve(steps),
    closeTerminals: () => 0,
  };
}
