import { LabError } from '../../../shared/errors.ts';
import { thisProcess } from '../../lib/process-liveness.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import type { RunPlanner } from '../../core/runs/plans.ts';
import type { RunPlan } from '../../core/runs/run-plan.ts';
import { TrialActions } from './faults/trial-actions.ts';
import { FailoverDriver } from './faults/failover-driver.ts';
import { createTrialBusyError, type OpenTrials } from './open-trials.ts';
import { runTrial, buildTrialRunPlan } from './run-trial.ts';
import { readTrialLab } from './trial-lab.ts';
import { describeRollbackFailure, Trial } from './trial.ts';
import type { TrialStage } from './trial-stage.ts';
import { waitUntilSafeToEndFaults } from './faults/guard.ts';
import { isProofSnapshot, needsSnapshotRestore } from '../../core/runs/snapshots/proof-snapshots.ts';
import { buildRemoveProofSnapshotStep } from '../../core/runs/snapshots/restore.ts';
import { recreateMissingNodes } from '../../core/runs/recovery/finish.ts';
import { planReplace } from '../../core/runs/replace-member.ts';
import { planEarlierProofCleanup } from './proof/earlier-proofs.ts';
import { TrialDisks } from './faults/trial-disks.ts';

/**
 * Plans what `quorate finish` does after an interrupted trial: it ends the faults and removes the test rows, but never
 * erases the user's data. Every trial stores a record of what it breaks. While that record exists, the trial is *open*,
 * and any process can roll it back. Returns null if there is nothing to clean up.
 * @throws LabError 'lab/busy' if the trial is still running
 */
export async function planTrialCleanup(
  deps: RunsDeps,
  planner: RunPlanner,
  openTrials: OpenTrials,
  labName: string,
): Promise<RunPlan | null> {
  const earlierProofCleanup = await planEarlierProofCleanup(deps, labName);
  if (earlierProofCleanup !== null) return earlierProofCleanup;
  const openTrial = await openTrials.find(labName, () => deps.labs.requireResources(labName));
  if (openTrial === null) return null;
  // A recipe test runs the remedies that its lab suggests, and `finish` can be one. It must not end the test itself.
  const isOwnRecipeTest = openTrial.record.kind === 'recipe-test' && openTrial.record.process?.pid === process.pid;
  if (openTrial.isRunning && isOwnRecipeTest) return null;
  if (openTrial.isRunning) throw createTrialBusyError(labName, openTrial);
  const { record } = openTrial;
  const snapshots = await deps.engine.snapshots.list(labName);
  // If a snapshot is waiting to be restored, `finish` does that instead, which ends the trial too.
  if (snapshots.some(needsSnapshotRestore)) return null;
  // A proof takes a snapshot before it begins. That snapshot is removed below, once the rollback has succeeded.
  const proofSnapshot = snapshots.find(isProofSnapshot);
  // An upgrade may have been interrupted after it removed a node's old container and before it created the new one.
  await recreateMissingNodes(deps, labName);
  const lab = await readTrialLab(deps, labName);
  const hasContainer = (node: string) => lab.resources.nodes.some((container) => container.node === node);
  const clientNodes = record.clients.filter(hasContainer);
  // This process takes the trial over.
  const trial = new Trial(deps, lab, { ...record, clients: clientNodes, process: thisProcess() }, openTrials);
  return buildTrialRunPlan(
    deps,
    { kind: 'finish', lab: labName, title: `End the ${record.kind} in ${labName}` },
    {
      isRolledBack: () => trial.isRolledBack,
      // The body of the run. It decides its steps as it goes, and runs them through `stage`.
      conduct: async (stage) => {
        await rollBackTrial(deps, planner, labName, stage, trial);
        assertRollbackSucceeded(trial, proofSnapshot?.name);
        const uninterruptible = { whole: true };
        if (proofSnapshot !== undefined)
          await stage.runSteps([buildRemoveProofSnapshotStep(deps.engine, proofSnapshot)], uninterruptible);
      },
    },
  );
}

/**
 * Rolls a trial back by running it with an empty schedule, since `runTrial` always ends with a rollback: it calls
 * `endFaults`, and then removes the test rows. A part that fails does not throw, but is added to
 * `trial.rollbackFailures`.
 */
async function rollBackTrial(
  deps: RunsDeps,
  planner: RunPlanner,
  labName: string,
  stage: TrialStage,
  trial: Trial,
): Promise<void> {
  // Ending the faults can take actions of the recipe, and the replacement of nodes whose disk was wiped. Without
  // `force`, the guard refuses these if they would lose data.
  const force = false;
  const actions = new TrialActions(stage, trial, (request) => planner.planActionSteps(labName, request), force);
  const disks = new TrialDisks(stage, trial, (node) => planReplace(deps, planner, labName, { node, force }));
  const failoverDriver = new FailoverDriver(stage, trial, actions, disks);
  await runTrial(stage, trial, {
    runSchedule: () => Promise.resolve(),
    // `attemptPart` runs one part of the rollback. If that fails, it records the given message and returns false.
    endFaults: async (attemptPart) => {
      // It is unsafe while a returning replica with less data would overwrite the others.
      const isSafeToEndFaults = await attemptPart('A node cannot come back', () => waitUntilSafeToEndFaults(trial));
      // `undo` ends all faults, and makes all servers follow one leader.
      return isSafeToEndFaults && failoverDriver.undo(attemptPart);
    },
  });
}

/** @throws LabError 'engine/refused' if a part of the rollback has failed. For a proof, it advises the snapshot */
function assertRollbackSucceeded({ rollbackFailures }: Trial, proofSnapshotName: string | undefined): void {
  if (rollbackFailures.length === 0) return;
  const fix = `Restoring the snapshot ${proofSnapshotName} goes back to before the proof, and discards all later changes.`;
  throw new LabError(
    'engine/refused',
    rollbackFailures.map(describeRollbackFailure).join(' '),
    proofSnapshotName === undefined ? undefined : { fix },
  );
}
