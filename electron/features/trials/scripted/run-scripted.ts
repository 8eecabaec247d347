import { fromWireError, LabError } from '../../../../shared/errors.ts';
import { toTheEnd } from '../changes.ts';
import type { CanaryClient } from './canary-client.ts';
import { runTrial, type TrialSteps, type TrialSubject } from '../run-trial.ts';

/**
 * A trial in a lab that exists for it. After a failure or a cancel, that lab is destroyed or examined, so nothing is
 * undone.
 */
export interface ScriptedPlan<T> {
  schedule(): Promise<T>;
  /** Ends the faults. @returns whether the lab works again, so that its rows can be checked and removed */
  undo(result: T): Promise<boolean>;
  check?(result: T): Promise<void>;
}

/** Such a trial is no run of its lab, because Quorate gives no advice during a run. */
const withoutRun: TrialSteps = { toItsEnd: (work) => work(), work: (_id, _title, run) => run(toTheEnd) };

/**
 * Runs a trial whose client is the recipe's scripts. Rows that it cannot remove are no failure, since each client has
 * its own series.
 * @throws LabError of the plan
 */
export async function runScripted<T>(client: CanaryClient, plan: ScriptedPlan<T>): Promise<T> {
  const subject: TrialSubject = {
    left: [],
    // Each of its writers has ended with the wait that it served.
    stopClients: () => Promise.resolve(true),
    removeRows: async () => {
      const { exitCode } = await client.run('remove', client.lab.members[0] ?? '');
      if (exitCode !== 0) throw new LabError('command/failed', client.lastFailure.join('\n'));
    },
  };
  let result!: T;
  let works = false;
  await runTrial(withoutRun, subject, {
    schedule: async () => void (result = await plan.schedule()),
    undo: async (attempt, isComplete) =>
      isComplete && attempt('The faults were not ended', async () => (works = await plan.undo(result))),
    check: async () => (works ? plan.check?.(result) : undefined),
    hasRows: () => works,
  });
  const failure = subject.left.find(({ isRows }) => isRows !== true);
  if (failure !== undefined) throw fromWireError(failure.error);
  return result;
}
