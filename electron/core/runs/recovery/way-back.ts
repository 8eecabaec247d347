import { finishRestoreTitle } from '../../../../shared/model/snapshot.ts';
import type { RunsDeps } from '../deps.ts';
import type { RunPlan } from '../run-plan.ts';
import { isComplete } from '../snapshots/snapshot-store.ts';
import { isOfProof, mustRestore } from '../snapshots/of-proofs.ts';
import { planRestore, removeStep } from '../snapshots/restore.ts';

/**
 * What `finish` does after an interrupted restore or proof. The lab goes back to the snapshot if it must, so nodes that
 * were stopped then stay stopped. Null if there was neither.
 */
export async function planWayBack(deps: RunsDeps, lab: string): Promise<RunPlan | null> {
  const snapshots = await deps.engine.snapshots.list(lab);
  const snapshot = snapshots.find(({ underWay }) => underWay === 'restore') ?? snapshots.find(isOfProof);
  if (snapshot === undefined) return null;
  const title = finishRestoreTitle(lab, snapshot.name);
  // A proof kills nothing before its snapshot is taken, or after it has begun to remove it. It also notes each kill.
  const isUntouched =
    isOfProof(snapshot) && (snapshot.underWay === 'take' || !isComplete(snapshot) || !mustRestore(snapshot));
  if (!isUntouched) return { ...(await planRestore(deps, lab, snapshot.name)), title };
  const steps = [removeStep(deps.engine, snapshot)];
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
