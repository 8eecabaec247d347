import { LabError } from '../../../../shared/errors.ts';
import { describeKeptSnapshot, describeOpenProof } from '../../../../shared/text/proof-text.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { guardNodeReturn } from '../../../core/runs/guard-nodes.ts';
import type { RunPlan } from '../../../core/runs/run-plan.ts';
import {
  buildKeepProofSnapshotStep,
  isProofSnapshot,
  needsSnapshotRestore,
} from '../../../core/runs/snapshots/proof-snapshots.ts';
import { parseSnapshotRecord } from '../../../core/runs/snapshots/record.ts';
import { isSnapshotComplete } from '../../../core/runs/snapshots/snapshot-store.ts';
import { actOnFoundNode } from '../../../engines/node-actions.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import { buildTrialRunPlan } from '../run-trial.ts';

/**
 * Plans what `quorate finish` does with an open proof that an earlier release has left, and that relied on a restore of
 * its snapshot. The lab may have acknowledged writes since, which that restore would erase.
 * - If the proof has not recorded its kills, the plan starts the nodes that ran then, and keeps the snapshot.
 * - If its restore was interrupted, that is only continued once no node is left that can have such writes.
 * @returns null for any other lab
 * @throws LabError 'input/invalid' if the user has to decide about the interrupted restore
 */
export async function planEarlierProofCleanup(deps: RunsDeps, lab: string): Promise<RunPlan | null> {
  const { engine } = deps;
  const snapshots = await engine.snapshots.list(lab);
  const snapshot = snapshots.find(isProofSnapshot);
  const record = parseSnapshotRecord(snapshot?.record ?? null);
  if (snapshot === undefined || record === null) return null;
  const { nodes } = await engine.list(lab);
  if (needsSnapshotRestore(snapshot) && nodes.some(({ state }) => state !== 'created')) {
    const { message, fix } = describeOpenProof(lab, { snapshot: snapshot.name, restores: true, state: 'interrupted' });
    throw new LabError('input/invalid', `${message} Finishing it could erase writes.`, { reason: 'loses-data', fix });
  }
  // A proof only kills nodes while its snapshot is complete.
  const mayHaveKilled = snapshot.operationInProgress === null && isSnapshotComplete(snapshot);
  if (record.proof?.notesKills === true || !mayHaveKilled || snapshots.some(needsSnapshotRestore)) return null;
  const wasRunning = (node: string) =>
    record.nodes.some(({ spec, state }) => spec.node === node && state === 'running');
  const killedNodes = nodes.filter(({ node, state }) => state === 'stopped' && wasRunning(node));
  let hasEnded = false;
  return buildTrialRunPlan(
    deps,
    { kind: 'finish', lab, title: `End the proof in ${lab}` },
    {
      isRolledBack: () => hasEnded,
      conduct: async (stage) => {
        await stage.runStep('start', 'Start the nodes that the proof has killed', async (task) => {
          const names = killedNodes.map(({ node }) => node);
          await guardNodeReturn(deps, lab, 'start', names, { isImplied: true });
          await waitForAll(killedNodes.map((node) => actOnFoundNode(deps, node, 'start')));
          task.note(describeKeptSnapshot(snapshot, 'it is unknown what else the proof has changed'));
        });
        await stage.runSteps([buildKeepProofSnapshotStep(engine, snapshot)], { whole: true });
        hasEnded = true;
      },
    },
  );
}
