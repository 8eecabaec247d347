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
import { waitUntilSafeToEndFaults } from './faults/guard.ts';
import { isProofSnapshot, needsSnapshotRestore } from '../../core/runs/snapshots/proof-snapshots.ts';
import { buildRemoveProofSnapshotStep } from '../../core/runs/snapshots/restore.ts';
import { recreateMissingNodes } from '../../core/runs/recovery/finish.ts';
import { planReplace } from '../../core/runs/replace-member.ts';
import { TrialDisks } from './faults/trial-disks.ts';

/**
 * Plans what `quorate finish` does after an interrupted trial: it ends the faults and removes the test rows. The
 * cleanup runs as a trial with an empty schedule, and never erases the user's data. Returns null if there is nothing to
 * clean up.
 * @throws LabError 'lab/busy' if the trial is still running
 */
export async function planTrialCleanup(
  deps: RunsDeps,
  planner: RunPlanner,
  openTrials: OpenTrials,
  labName: string,
): Promise<RunPlan | null> {
  const openTrial = await openTrials.find(labName, () => deps.labs.requireResources(labName));
  if (openTrial === null) return null;
  // A recipe test runs the remedies that its lab suggests, and `finish` can be one. It must not end the test itself.
  const isOwnRecipeTest = openTrial.record.kind === 'recipe-test' && openTrial.record.process?.pid === process.pid;
  if (openTrial.isRunning && isOwnRecipeTest) return null;
  if (openTrial.isRunning) throw createTrialBusyError(labName, openTrial);
  const { record } = openTrial;
  const snapshots = await deps.engine.snapshots.list(labName);
  // A pending snapshot restore takes precedence, and ends the trial too.
  if (snapshots.some(needsSnapshotRestore)) return null;
  // A proof takes a snapshot before it begins. That snapshot is removed below, once the rollback has succeeded.
  const proofSnapshot = snapshots.find(isProofSnapshot);
  // An upgrade may have been interrupted after it removed a node's old container and before it created the new one.
  await recreateMissingNodes(deps, labName);
  const lab = await readTrialLab(deps, labName);
  const hasContainer = (node: string) => lab.resources.nodes.some((container) => container.node === node);
  const clientNodes = record.clients.filter(hasContainer);
  const trial = new Trial(deps, lab, { ...record, clients: clientNodes, process: thisProcess() }, openTrials);
  return buildTrialRunPlan(
    deps,
    { kind: 'finish', lab: labName, title: `End the ${record.kind} in ${labName}` },
    {
      isRolledBack: () => trial.isRolledBack,
      conduct: async (stage) => {
        const force = false;
        const actions = new TrialActions(stage, trial, (request) => planner.planActionSteps(labName, request), force);
        const disks = new TrialDisks(stage, trial, (node) => planReplace(deps, planner, labName, { node, force }));
        const failover = new FailoverDriver(stage, trial, actions, disks);
        await runTrial(stage, trial, {
          runSchedule: () => Promise.resolve(),
          endFaults: async (attemptRollbackPart) => {
            const isSafeToEndFaults = await attemptRollbackPart('A node cannot come back', () =>
              waitUntilSafeToEndFaults(trial),
            );
            return isSafeToEndFaults && failover.undo(attemptRollbackPart);
          },
        });
        // The rollback is the `undo` above, together with the removal of the test rows.
        const hasRollbackFailed = trial.rollbackFailures.length > 0;
        if (hasRollbackFailed) {
          const fix = `Restoring the snapshot ${proofSnapshot?.name} goes back to before the proof, and discards all later changes.`;
          throw new LabError(
            'engine/refused',
            trial.rollbackFailures.map(describeRollbackFailure).join(' '),
            proofSnapshot === undefined ? undefined : { fix },
          );
        }
        const uninterruptible = { whole: true };
        if (proofSnapshot !== undefined)
          await stage.runSteps([buildRemoveProofSnapshotStep(deps.engine, proofSnapshot)], uninterruptible);
      },
    },
  );
}
