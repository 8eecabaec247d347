import { toWireError } from '../../../shared/errors.ts';
import type { RunKind } from '../../../shared/model/run.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import type { RunPlan } from '../../core/runs/run-plan.ts';
import { Stage } from './stage.ts';
import type { Left } from './trial.ts';
import type { Waiting } from './changes.ts';

/**
 * Runs a part of putting a lab back. Its failure is added to `Trial.left`, and does not stop the later parts.
 * @returns whether it succeeded
 */
export type Attempt = (what: string, part: () => Promise<unknown>) => Promise<boolean>;

/** The lab and the clients of a trial: a `Trial` in a user's lab, or those of `scripted/run-scripted.ts`. */
export interface TrialSubject {
  /** What putting the lab back has not achieved. */
  readonly left: Left[];
  /** Stores the record for `finish`. A lab that only exists for its trials has one for its whole life instead. */
  begin?(): Promise<void>;
  /** Waits for the last writes. @returns false if the lab is gone, together with the faults and rows */
  stopClients(): Promise<boolean>;
  /** @throws LabError if some may be left */
  removeRows(task: Waiting): Promise<void>;
  /** Removes the record, or leaves it to `finish`. */
  end?(isBack: boolean): Promise<void>;
  close?(): void;
}

/** Where the steps of a trial are shown. */
export interface TrialSteps extends Pick<Stage, 'toItsEnd'> {
  work(id: string, title: string, run: (task: Waiting) => Promise<void>): Promise<void>;
}

/** What sets a kind of trial apart. */
export interface TrialPlan {
  /** Starts the clients, and makes the faults. @throws LabError */
  schedule(): Promise<void>;
  /**
   * Ends the faults, when the clients have stopped.
   * @param isComplete whether the schedule has run to its end
   * @returns false if `finish` has to
   */
  undo(attempt: Attempt, isComplete: boolean): Promise<boolean>;
  /** Compares the rows with the history, before they are removed. */
  check?(): Promise<void>;
  /**
   * True if rows that are left are no work for `finish`: the lab stays broken on purpose, and the next trial removes
   * them.
   */
  mayLeaveRows?(): boolean;
  /** False if there are no rows to remove, e.g. because the data of the lab is about to be replaced. */
  hasRows?(): boolean;
  /** Removes the rows of other clients than `Trial.clients`. @throws LabError if some may be left */
  removeRows?(): Promise<void>;
}

/**
 * Runs a trial, and puts its lab back: also after a failure or a cancel, and by `finish` after this process was killed.
 * `trial.left` says what could not be put back.
 * @throws LabError 'lab/busy' before anything is changed; the error of the schedule
 */
export async function runTrial(stage: TrialSteps, trial: TrialSubject, plan: TrialPlan): Promise<void> {
  let isComplete = false;
  try {
    await trial.begin?.();
    try {
      await plan.schedule();
      isComplete = true;
    } finally {
      await stage.toItsEnd(() => putBack(stage, trial, plan, isComplete));
    }
  } finally {
    trial.close?.();
  }
}

async function putBack(stage: TrialSteps, trial: TrialSubject, plan: TrialPlan, isComplete: boolean): Promise<void> {
  const attempt = (what: string, part: () => Promise<unknown>, more: Pick<Left, 'isRows'> = {}) =>
    part().then(
      () => true,
      (error: unknown) => {
        trial.left.push({ what, error: toWireError(error), ...more });
        return false;
      },
    );
  const removeRows = () =>
    stage.work('remove', 'Remove the rows of the clients', (task) => plan.removeRows?.() ?? trial.removeRows(task));
  // The end of a fault could still let a waiting write succeed.
  if (!(await trial.stopClients())) return trial.end?.(true);
  const hasEnded = await plan.undo(attempt, isComplete);
  if (plan.check !== undefined) await attempt('The rows could not be read', plan.check.bind(plan));
  const isClean =
    plan.hasRows?.() === false || (await attempt('Rows of the clients may be left', removeRows, { isRows: true }));
  await trial.end?.(hasEnded && (isClean || plan.mayLeaveRows?.() === true));
}

/** What a run of trials has to tell. */
export interface Conducting {
  /** @throws LabError */
  conduct(stage: Stage): Promise<void>;
  /** False if putting the lab back has failed. */
  isBack(): boolean;
}

/** The plan of a run that consists of trials. */
export function trialRun(
  deps: RunsDeps,
  run: { readonly kind: RunKind; readonly lab: string; readonly title: string },
  trials: Conducting,
): RunPlan {
  return {
    ...run,
    steps: [],
    replan: () => Promise.resolve(null),
    conducted: {
      conduct: (conductor) => trials.conduct(new Stage(deps, run.lab, conductor)),
      isBack: () => trials.isBack(),
    },
    // Terminals stay open, because the nodes come back.
    closeTerminals: () => 0,
  };
}
