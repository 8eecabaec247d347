import { LabError, toWireError } from '../../shared/errors.ts';
import type { RunKind } from '../../shared/model/run.ts';
import type { RunsDeps } from '../runs/deps.ts';
import type { RunPlan } from '../runs/run-plan.ts';
import { Stage } from './stage.ts';
import type { Left, Trial } from './trial.ts';
import { toTheEnd, whyNot } from './changes.ts';

/** Runs a part of putting a lab back. Its failure is added to `Trial.left`, and does not stop the later parts. @returns whether it succeeded */
export type Attempt = (what: string, part: () => Promise<unknown>) => Promise<boolean>;

/** What sets a kind of trial apart. */
export interface TrialPlan {
  /** Starts the clients, and makes the faults. @throws LabError */
  schedule(): Promise<void>;
  /** Ends the faults, when the clients have stopped. @param isComplete whether the schedule has run to its end @returns false if `finish` has to */
  undo(attempt: Attempt, isComplete: boolean): Promise<boolean>;
  /** Compares the rows with the history, before they are removed. */
  check?(): Promise<void>;
  /** True if rows that are left are no work for `finish`: the lab stays broken on purpose, and the next trial removes them. */
  mayLeaveRows?(): boolean;
  /** False if there are no rows to remove, e.g. because the data of the lab is about to be replaced. */
  hasRows?(): boolean;
  /** Removes the rows of other clients than `Trial.clients`. @throws LabError if some may be left */
  removeRows?(): Promise<void>;
}

/**
 * Runs a trial, and puts its lab back: also after a failure or a cancel, and by `finish` after this process was killed. `trial.left` says what
 * could not be put back.
 * @throws LabError 'lab/busy' before anything is changed; the error of the schedule
 */
export async function runTrial(stage: Stage, trial: Trial, plan: TrialPlan): Promise<void> {
  let isComplete = false;
  try {
    await trial.open.begin(trial.name, trial.lab.found, trial.record);
    trial.isBack = false;
    try {
      await plan.schedule();
      isComplete = true;
    } finally {
      await stage.toItsEnd(() => putBack(stage, trial, plan, isComplete));
    }
  } finally {
    trial.clients.close();
  }
}

async function putBack(stage: Stage, trial: Trial, plan: TrialPlan, isComplete: boolean): Promise<void> {
  const { clients, rows, left } = trial;
  const attempt = (what: string, part: () => Promise<unknown>, more: Pick<Left, 'isRows'> = {}) =>
    part().then(
      () => true,
      (error: unknown) => {
        left.push({ what, error: toWireError(error), ...more });
        return false;
      },
    );
  const removeRows = () =>
    stage.work('remove', 'Remove the rows of the clients', async (task) => {
      if (plan.removeRows !== undefined) return plan.removeRows();
      const why = await rows.remove(task);
      if (why !== null) throw new LabError('source/silent', why);
    });
  clients.stop();
  if (await isGone(trial)) {
    trial.isBack = true;
    return trial.open.forget(trial.name, trial.record.id);
  }
  // The end of a fault could still let a waiting write succeed.
  await whyNot(clients.finish(toTheEnd));
  const hasEnded = await plan.undo(attempt, isComplete);
  if (plan.check !== undefined) await attempt('The rows could not be read', plan.check.bind(plan));
  const isClean =
    plan.hasRows?.() === false || (await attempt('Rows of the clients may be left', removeRows, { isRows: true }));
  trial.isBack = hasEnded && (isClean || plan.mayLeaveRows?.() === true);
  await (trial.isBack ? trial.open.forget(trial.name, trial.record.id) : trial.note({ process: null }));
}

/** Whether the lab was destroyed or restored meanwhile, together with the faults and rows. */
async function isGone({ deps, name, lab, sockets }: Trial): Promise<boolean> {
  const own = [...lab.found.nodes.map(({ id }) => id), ...sockets.replaced.values()];
  try {
    return !(await deps.labs.find(name)).nodes.some(({ id }) => own.includes(id));
  } catch (error) {
    return error instanceof LabError && error.code === 'input/unknown';
  }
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
