import { fromWireError, LabError } from '../../../../shared/errors.ts';
import { neverCancelled } from '../condition-waiter.ts';
import type { CanaryClient } from './canary-client.ts';
import { runTrial, type TrialSteps, type TrialSubject } from '../run-trial.ts';

/**
 * The phases of a trial in a lab that only exists for testing. After a failure or a cancellation, that lab is destroyed
 * or kept for examination, so its faults are not ended.
 */
export interface ScriptedPlan<T> {
  /** Injects the faults, and measures their effect. */
  schedule(): Promise<T>;
  /** Ends the faults. @returns whether the lab works again, so that its rows can be checked and removed */
  undo(result: T): Promise<boolean>;
  check?(result: T): Promise<void>;
}

/** Executes steps directly instead of in a run of the lab, because a lab offers no remedies during a run. */
const directSteps: TrialSteps = {
  runUncancellable: (work) => work(),
  runStep: (_id, _title, run) => run(neverCancelled),
};

/**
 * Runs a trial whose test client consists of the recipe's scripts, and returns the result of its schedule. It adapts
 * the plan to `runTrial`, which runs the schedule, undoes the faults, checks the rows and removes them. Rows that
 * cannot be removed are no failure, since each client has its own series.
 * @throws LabError of the plan
 */
export async function runScriptedTrial<T>(client: CanaryClient, plan: ScriptedPlan<T>): Promise<T> {
  const subject: TrialSubject = {
    rollbackFailures: [],
    // There is nothing to stop, because each write loop has already ended. `true` reports that the lab still exists.
    stopClients: () => Promise.resolve(true),
    removeRows: async () => {
      const { exitCode } = await client.run('remove', client.lab.clientNodes[0] ?? '');
      if (exitCode !== 0) throw new LabError('command/failed', client.lastFailureOutput.join('\n'));
    },
  };
  let result!: T;
  let hasLabRecovered = false;
  await runTrial(directSteps, subject, {
    runSchedule: async () => {
      result = await plan.schedule();
    },
    endFaults: async (attempt, didScheduleComplete) => {
      if (!didScheduleComplete) return false;
      return attempt('The faults were not ended', async () => {
        hasLabRecovered = await plan.undo(result);
      });
    },
    checkRows: async () => (hasLabRecovered ? plan.check?.(result) : undefined),
    shouldRemoveRows: () => hasLabRecovered,
  });
  const fatalFailure = subject.rollbackFailures.find(({ isOnlyRowRemoval }) => isOnlyRowRemoval !== true);
  if (fatalFailure !== undefined) throw fromWireError(fatalFailure.error);
  return result;
}
