import { toWireError } from '../../../shared/errors.ts';
import type { RunKind } from '../../../shared/model/run.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import type { RunPlan } from '../../core/runs/run-plan.ts';
import { TrialStage } from './trial-stage.ts';
import type { RollbackFailure } from './trial.ts';
import type { Cancellable } from './condition-waiter.ts';
import { SleepGuard } from './sleep-guard.ts';

/**
 * Runs one part of a lab's rollback. A failure is added to `TrialSubject.rollbackFailures`, and does not stop the later
 * parts.
 * @returns whether the part succeeded
 */
export type RollbackAttempt = (failureSummary: string, part: () => Promise<unknown>) => Promise<boolean>;

/**
 * The lab and the test clients that {@link runTrial} works on: a `Trial` in a user's lab, or the equivalent in
 * `scripted/run-scripted.ts`.
 */
export interface TrialSubject {
  /** The failures of the rollback: what is left to clean up. */
  readonly rollbackFailures: RollbackFailure[];
  /**
   * Stores the record from which `quorate finish` can roll back if this process is killed. Absent for a lab that is
   * deployed only for trials, since such a lab has one record for its whole life.
   */
  storeRollbackRecord?(): Promise<void>;
  /**
   * Stops the clients and waits for their pending writes.
   * @returns whether the lab still exists. If not, there is nothing to roll back
   */
  stopClients(): Promise<boolean>;
  /** Deletes the rows that the clients wrote. @throws LabError if some may remain */
  removeRows(task: Cancellable): Promise<void>;
  /** Removes the record after a complete rollback, and otherwise leaves it for `quorate finish`. */
  finishRollbackRecord?(isRolledBack: boolean): Promise<void>;
  close?(): void;
}

/**
 * Runs parts of a trial as steps that the user sees. It is the part of a `TrialStage` that {@link runTrial} needs. A
 * stage is the object through which trials add steps to their run.
 */
export interface TrialSteps extends Pick<TrialStage, 'runUncancellable'> {
  runStep(id: string, title: string, run: (task: Cancellable) => Promise<void>): Promise<void>;
}

/**
 * The parts that differ between kinds of trial. The schedule runs first, and all other parts belong to the rollback.
 */
export interface TrialPlan {
  /** Starts the clients and injects the faults. @throws LabError */
  runSchedule(): Promise<void>;
  /**
   * Ends the faults, after the clients have stopped.
   * @returns whether all faults have ended. Any others are left to `quorate finish`
   */
  endFaults(attempt: RollbackAttempt, isScheduleComplete: boolean): Promise<boolean>;
  /** Compares the rows with the write history, before the rows are removed. */
  checkRows?(): Promise<void>;
  /**
   * Whether the rollback counts as complete even if rows remain. That is so if the lab stays broken on purpose; the
   * next trial then removes the rows.
   */
  mayLeaveRows?(): boolean;
  /** Returns false if the rows need no removal, e.g. because the lab's data is about to be replaced. */
  shouldRemoveRows?(): boolean;
  /**
   * Replaces the default removal, for trials with clients other than `Trial.clients`.
   * @throws LabError if some rows may remain
   */
  removeRows?(): Promise<void>;
}

/**
 * Runs a trial's schedule, and then rolls its lab back, even after a failure or a cancellation. If this process is
 * killed, `quorate finish` does the rollback. `trial.rollbackFailures` lists what could not be rolled back.
 * @throws LabError 'lab/busy' before anything is changed, or else the error of the schedule
 */
export async function runTrial(stage: TrialSteps, trial: TrialSubject, plan: TrialPlan): Promise<void> {
  let isScheduleComplete = false;
  try {
    await trial.storeRollbackRecord?.();
    try {
      await plan.runSchedule();
      isScheduleComplete = true;
    } finally {
      await stage.runUncancellable(() => rollBack(stage, trial, plan, isScheduleComplete));
    }
  } finally {
    trial.close?.();
  }
}

/**
 * Stops the clients, ends the faults, checks the rows, removes them, and finishes the rollback record. A part that
 * fails is added to `trial.rollbackFailures`, and the later parts still run.
 */
async function rollBack(
  stage: TrialSteps,
  trial: TrialSubject,
  plan: TrialPlan,
  isScheduleComplete: boolean,
): Promise<void> {
  const attempt = (
    failureSummary: string,
    part: () => Promise<unknown>,
    extraFields: Pick<RollbackFailure, 'isOnlyRowRemoval'> = {},
  ) =>
    part().then(
      () => true,
      (error: unknown) => {
        trial.rollbackFailures.push({ summary: failureSummary, error: toWireError(error), ...extraFields });
        return false;
      },
    );
  const removeRows = () =>
    stage.runStep('remove', 'Remove the rows of the clients', (task) => plan.removeRows?.() ?? trial.removeRows(task));
  // Stop the clients first, because ending a fault could let a pending write succeed.
  const labExists = await trial.stopClients();
  if (!labExists) return trial.finishRollbackRecord?.(/* isRolledBack */ true);
  const areFaultsEnded = await plan.endFaults(attempt, isScheduleComplete);
  if (plan.checkRows !== undefined) await attempt('The rows could not be read', plan.checkRows.bind(plan));
  const skipsRowRemoval = plan.shouldRemoveRows?.() === false;
  const areRowsDealtWith =
    skipsRowRemoval || (await attempt('Rows of the clients may be left', removeRows, { isOnlyRowRemoval: true }));
  const isRolledBack = areFaultsEnded && (areRowsDealtWith || plan.mayLeaveRows?.() === true);
  await trial.finishRollbackRecord?.(isRolledBack);
}

/** The body of a run that consists of trials. Such a run is *conducted*: it decides its steps as it goes. */
export interface TrialConductor {
  /** Runs the trials, adding their steps to the stage. @throws LabError */
  conduct(stage: TrialStage): Promise<void>;
  /** Returns false if the rollback of the lab has failed. */
  isRolledBack(): boolean;
}

/** Builds the plan of a run that consists of trials. It has no steps in advance: the trials add them as they go. */
export function buildTrialRunPlan(
  deps: RunsDeps,
  run: { readonly kind: RunKind; readonly lab: string; readonly title: string },
  trials: TrialConductor,
): RunPlan {
  return {
    ...run,
    steps: [],
    // A conducted run is never retried, so there is nothing to plan again.
    replan: () => Promise.resolve(null),
    conductedRun: {
      conduct: (stepConductor) => {
        const sleepGuard = new SleepGuard();
        return trials.conduct(new TrialStage(deps, run.lab, stepConductor, sleepGuard)).finally(sleepGuard.close);
      },
      isRolledBack: () => trials.isRolledBack(),
    },
    // This closes no terminal, and returns their number. They stay open, because the nodes come back.
    closeTerminals: () => 0,
  };
}
