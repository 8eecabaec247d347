import type { RunsDeps } from '../deps.ts';
import type { RunPlan } from '../run-plan.ts';
import { isProofSnapshot } from '../snapshots/proof-snapshots.ts';
import { buildRemoveProofSnapshotStep } from '../snapshots/restore.ts';

/**
 * Plans what `quorate finish` does after a proof that was interrupted while it had no node down: it only removes the
 * proof's snapshot. Returns null if there is none.
 */
export async function planSnapshotRollback(deps: RunsDeps, lab: string): Promise<RunPlan | null> {
  const snapshot = (await deps.engine.snapshots.list(lab)).find(isProofSnapshot);
  if (snapshot === undefined) return null;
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
