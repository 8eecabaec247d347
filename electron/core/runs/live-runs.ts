import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import type { RunKind, RunView } from '../../../shared/model/run.ts';
import type { Engine, Engines } from '../../engines/engine.ts';
import { fetchLabId } from '../../engines/lab-id.ts';
import { LabBinding } from '../labs/lab-binding.ts';
import { bindDeps } from './bind-deps.ts';
import type { RunsDeps } from './deps.ts';
import { observeDuringRun } from './observe-during-run.ts';
import { lockedLabError, isLabLocked, type LockLab } from './lab-lock.ts';
import { NameTakenError } from './lab-names.ts';
import { LiveRun, type LiveRunDependencies } from './live-run.ts';
import { RunPlanner } from './plans.ts';
import type { RunPlan } from './run-plan.ts';
import { refuseDuringProof } from './snapshots/proof-snapshots.ts';
import { SubnetChoice } from './subnet-choice.ts';
import { assertStepsApproved } from './approval.ts';
import type { Step } from '../steps/step.ts';

/** How many ended runs are kept in memory. */
const maxEndedRuns = 50;

/** Creates the plan of a run. `deps.engine` is the engine of the run's lab. */
export type PreparePlan = (planner: RunPlanner, deps: RunsDeps) => Promise<RunPlan>;

/** The hooks through which runs coordinate with a trial on the same lab. The trial may belong to another process. */
export interface TrialHooks {
  /** Whether the lab was created by a trial that was then interrupted. `quorate finish` destroys such a lab. */
  isAbandonedTrialLab(lab: string): Promise<boolean>;
  /**
   * Plans what `quorate finish` does to clean up after an interrupted trial. Returns null if no trial was interrupted.
   */
  planInterruptedTrialCleanup(deps: RunsDeps, planner: RunPlanner, lab: string): Promise<RunPlan | null>;
  /**
   * Refuses a change during a trial.
   * @throws LabError 'lab/busy' if a running trial would mistake the change for an effect of its faults
   */
  refuseWhileRunning(deps: RunsDeps, lab: string): Promise<void>;
  /** Called before a run changes the lab. */
  beforeChange(deps: RunsDeps, lab: string): Promise<void>;
  /** Announces a run to the clients of Keep writing, and resolves when they are ready for it. */
  announceRun(deps: RunsDeps, lab: string, kind: RunKind): Promise<void>;
  /** Returns the step that removes the rows left behind by the clients of Keep writing, or null if there are none. */
  planLeftoverRowRemoval(deps: RunsDeps, lab: string): Promise<Step | null>;
  /** Called after the lab was destroyed. */
  afterDestroy(lab: string): Promise<void>;
}

/** The dependencies of `LiveRuns`. Unlike in `RunsDeps`, `engine` covers all engines, not that of one lab. */
export interface LiveRunsDependencies extends Omit<RunsDeps, 'engine'> {
  readonly engine: Engines;
  /** Called with each run before it starts, so that the command history can record it. */
  readonly onRun?: (run: LiveRun) => void;
  /** Called when the planning of a run begins. The function that it returns is called when the planning has ended. */
  readonly onPlanning?: (lab: string) => () => void;
  /** Locks a lab across processes. If it is absent, only the runs of this backend exclude each other. */
  readonly lockLab?: LockLab;
  readonly trials?: TrialHooks;
  readonly listWarnings?: LiveRunDependencies['getWarnings'];
}

/** How a run finds and locks its lab. */
interface StartOptions {
  /** The engine of a new lab. By default, the engine that already hosts the lab. */
  readonly engine?: Promise<Engine>;
  /** Starts the run even while another process holds the lab's lock, because a destroy must always work. */
  readonly ignoresLock?: true;
  /** The id of the lab that the run deploys. Its name is reserved until the run ends. */
  readonly newLabId?: string;
}

/**
 * The registry of this backend's runs. It allows one active run per lab, and lets callers watch, cancel, retry and undo
 * runs by id.
 */
export class LiveRuns {
  readonly #runs = new Map<string, LiveRun>();
  readonly #bindings = new WeakMap<LiveRun, LabBinding>();
  readonly #labsBeingPlanned = new Set<string>();
  readonly #listeners = new Set<(runs: readonly RunView[]) => void>();
  protected readonly subnets: SubnetChoice;

  constructor(protected readonly deps: LiveRunsDependencies) {
    this.subnets = new SubnetChoice(deps.engine);
  }

  /** Cancels a run. Resolves when it has stopped and any undo has finished. */
  async cancel(runId: string): Promise<void> {
    await this.getRun(runId).cancel();
  }

  /** Runs the remaining steps of a failed run. @throws LabError 'lab/busy' */
  async retry(runId: string): Promise<{ readonly runId: string }> {
    await this.#resumeFailedRun(runId, (run) => run.retry());
    return { runId };
  }

  /** Keeps what a failed run has created, instead of retrying or undoing the run. */
  async keep(runId: string): Promise<void> {
    this.#getFailedRun(runId).keep();
  }

  /** Keeps each failed run whose lab's name another lab has taken, so that it is not shown as a run of that lab. */
  keepRunsOfEarlierLabs(labs: readonly Pick<LabSummary, 'name' | 'labId'>[]): void {
    for (const run of this.#runs.values()) {
      const binding = this.#bindings.get(run);
      // A deploy that has lost the race for its name must still show its error.
      if (binding?.isAwaitingLab === false && binding.isOther(labs.find(({ name }) => name === run.lab)?.labId))
        run.keep();
    }
  }

  /** Undoes a failed run, and resolves when the undo has finished. */
  async undo(runId: string): Promise<void> {
    const { ended } = await this.#resumeFailedRun(runId, (run) => run.undo());
    await ended;
  }

  /**
   * Returns the command line and output of one command of a step, with its secrets unmasked.
   * @throws LabError 'input/unknown'
   */
  getUnmaskedCommand(
    runId: string,
    stepId: string,
    commandIndex: number,
  ): { readonly line: string; readonly output: string } {
    const commandRecord = this.getRun(runId).record.steps.find((one) => one.step.id === stepId)?.commands[commandIndex];
    if (commandRecord === undefined)
      throw new LabError('input/unknown', `Step ${stepId} has no command ${commandIndex}.`);
    return { line: commandRecord.line, output: commandRecord.output };
  }

  /** Calls `onValue` with the run's current view, then after each change. @returns a function that unsubscribes */
  watch(runId: string, onValue: (run: RunView) => void): () => void {
    return this.getRun(runId).watch(onValue);
  }

  /**
   * Calls `onValue` with the runs that are active or have failed and await the user's decision, at once and after each
   * change.
   * @returns a function that unsubscribes
   */
  watchAll(onValue: (runs: readonly RunView[]) => void): () => void {
    this.#listeners.add(onValue);
    onValue(this.listOpenRuns());
    return () => this.#listeners.delete(onValue);
  }

  /** Resolves when the run is neither running nor being undone. */
  async waitUntilSettled(runId: string): Promise<RunView> {
    return this.getRun(runId).waitUntilSettled();
  }

  /**
   * Locks the lab, creates a plan and starts a run for it. If planning fails, no run is created.
   * The run is bound to that lab, also when it is retried or undone.
   * @returns the id of the run
   * @throws LabError 'lab/busy'; 'input/taken' if another process has been faster to take the name of a new lab
   */
  protected async startRun(
    lab: string,
    preparePlan: PreparePlan,
    { engine: newLabEngine, ignoresLock, newLabId }: StartOptions = {},
  ): Promise<string> {
    this.refuseBusy(lab);
    this.#labsBeingPlanned.add(lab);
    const endPlanning = this.deps.onPlanning?.(lab);
    let unlock = () => {};
    try {
      const needsFreeName = newLabId !== undefined;
      const binding = new LabBinding(lab, needsFreeName ? newLabId : null);
      binding.isAwaitingLab = needsFreeName;
      const labEngine = await (newLabEngine ?? this.deps.engine.getForLab(lab));
      const deps = bindDeps({ ...this.deps, engine: labEngine }, binding, newLabId);
      unlock = await (needsFreeName ? this.#reserveName(labEngine, lab) : this.#acquireLock(deps, lab, ignoresLock));
      const plan = await preparePlan(new RunPlanner(deps, this.subnets), deps);
      const listResources = () => deps.engine.list(lab);
      // The run checks the user's approval too, but checking it here first means that a refusal leaves no failed run
      // behind.
      await assertStepsApproved(deps, plan.steps, listResources);
      // The snapshot that precedes a replacement must leave the consents to the deploy.
      const needConsents = plan.kind === 'take-snapshot' ? undefined : deps.needConsents?.takeForRun?.(lab);
      const approvalDeps = { ...deps, ...(needConsents && { needConsents }) };
      const assertApproved = (steps: readonly Step[]) => assertStepsApproved(approvalDeps, steps, listResources);
      // Once another run changes the lab, an earlier failed run cannot safely be retried or undone. So end its wait for
      // a decision, and keep what it has created.
      for (const run of this.#runs.values()) if (run.lab === lab) run.keep();
      const { engine, images, labs } = deps;
      const recordEvent = labs.recordEvent.bind(labs);
      const run = new LiveRun(`run-${randomUUID().slice(0, 8)}`, plan, {
        engine,
        images,
        labs,
        recordEvent,
        assertApproved,
        getWarnings: this.deps.listWarnings,
      });
      this.#runs.set(run.id, run);
      this.#bindings.set(run, binding);
      this.#dropOldRuns();
      run.watch(() => this.#notifyWatchers());
      this.deps.onRun?.(run);
      this.#trackRun(run, run.run(), unlock);
      return run.id;
    } catch (error) {
      unlock();
      throw error;
    } finally {
      this.#labsBeingPlanned.delete(lab);
      endPlanning?.();
    }
  }

  /** Locks a name that no lab has. @returns a function that releases it @throws LabError 'input/taken' */
  async #reserveName(engine: Engine, lab: string): Promise<() => void> {
    const unlock = await this.deps.lockLab?.(engine, lab, { isNew: true });
    if (unlock === null) throw new NameTakenError(lab);
    try {
      // A whole deploy may have run since the caller listed the names.
      if ((await fetchLabId(engine, lab)) !== null) throw new NameTakenError(lab);
      return unlock ?? (() => {});
    } catch (error) {
      unlock?.();
      throw error;
    }
  }

  /** Takes the lab's cross-process lock. @returns a function that releases it @throws LabError 'lab/busy' */
  async #acquireLock(deps: RunsDeps, lab: string, ignoresLock = false): Promise<() => void> {
    const unlock = await this.deps.lockLab?.(deps.engine, lab);
    // Null means that another process holds the lock. Undefined means that this backend uses no locks.
    const isLockedElsewhere = unlock === null;
    if (!isLockedElsewhere || ignoresLock) return unlock ?? (() => {});
    // Prefer the more specific errors, which say what the other process is doing.
    await refuseDuringProof(deps.engine, lab);
    await this.deps.trials?.refuseWhileRunning(deps, lab);
    throw lockedLabError(lab);
  }

  /**
   * Locks the lab again and continues a failed run with `resume` (a retry or an undo).
   * @returns a promise for the end of the run, wrapped so that it is not awaited here
   */
  async #resumeFailedRun(
    runId: string,
    resume: (run: LiveRun) => Promise<void>,
  ): Promise<{ readonly ended: Promise<void> }> {
    const { lab } = this.#getFailedRun(runId);
    const unlock = await this.#acquireLock(await this.getLabDeps(lab), lab);
    try {
      // Check again, since the state may have changed while this method waited for the lock.
      const run = this.#getFailedRun(runId);
      const ended = resume(run);
      this.#trackRun(run, ended, unlock);
      return { ended };
    } catch (error) {
      unlock();
      throw error;
    }
  }

  /** Returns the run dependencies with the engine that hosts this lab. They stay with the first lab that they see. */
  async getLabDeps(lab: string, binding = new LabBinding(lab)): Promise<RunsDeps> {
    return bindDeps({ ...this.deps, engine: await this.deps.engine.getForLab(lab) }, binding);
  }

  /** Whether a run of this backend has created or changed the lab with this id. */
  hasRunIn(labId: string): boolean {
    return [...this.#runs.values()].some((run) => this.#bindings.get(run)?.id === labId);
  }

  /**
   * Checks that the lab of a run still exists, before a later run continues its work. @throws LabError 'input/unknown'
   */
  async requireLabOf(run: LiveRun): Promise<void> {
    await (await this.getLabDeps(run.lab, this.#bindings.get(run))).labs.requireResources(run.lab);
  }

  /** Lists the labs that a run is changing, or whose run is being planned. */
  protected listBusyLabs(): readonly string[] {
    return [...this.#labsBeingPlanned, ...[...this.#runs.values()].filter((run) => run.isBusy).map((run) => run.lab)];
  }

  /**
   * Records that this run is changing the lab. When the run ends, releases what it has held: the lock, the observation
   * of the lab, its terminals and its reserved subnets.
   */
  #trackRun(run: LiveRun, runEnded: Promise<void>, unlock: () => void): void {
    const { labs } = this.deps;
    labs.setRun(run.lab, run.id, { isDeploy: run.kind === 'deploy' });
    const endWork = run.work === undefined ? undefined : this.deps.nodeWork?.begin(run.lab, run.work);
    const stopObserving = run.kind === 'destroy' ? () => undefined : observeDuringRun(run, labs);
    const releaseTerminals = run.kind === 'restore-snapshot' ? this.deps.holdTerminals?.(run.lab) : undefined;
    void runEnded.finally(() => {
      endWork?.();
      unlock();
      stopObserving();
      releaseTerminals?.();
      this.subnets.release(run.lab);
      const removedNodes = run.record.steps.flatMap(({ step, state }) =>
        step.kind === 'remove-nodes' && state === 'done' ? step.nodes : [],
      );
      // Report that the lab has no run any more, and which members have left it.
      labs.setRun(run.lab, null, { removedNodes: run.kind === 'remove-node' ? removedNodes : [] });
    });
  }

  /** Whether a run of another process holds the lab's lock. */
  async isChangedByOtherProcess(lab: string, engine: Engine): Promise<boolean> {
    return this.deps.lockLab !== undefined && (await isLabLocked(engine, lab)) && !this.listBusyLabs().includes(lab);
  }

  /** Whether a run of any process is changing the lab, or is being planned for it. */
  async isChangedByAnyProcess(lab: string, engine: Engine): Promise<boolean> {
    if (this.listBusyLabs().includes(lab)) return true;
    // Test the lock by taking it and releasing it at once.
    const unlock = await this.deps.lockLab?.(engine, lab);
    unlock?.();
    return unlock === null;
  }

  /** Lets `read` plan a change without running it, e.g. for a forecast. @throws LabError 'lab/busy' */
  async preview<T>(lab: string, read: (planner: RunPlanner, deps: RunsDeps) => Promise<T>): Promise<T> {
    this.refuseBusy(lab);
    const deps = await this.getLabDeps(lab);
    return read(new RunPlanner(deps, this.subnets), deps);
  }

  /** Refuses if the lab is busy. @throws LabError 'lab/busy' while a run of this backend changes the lab */
  refuseBusy(lab: string): void {
    const busyRun = [...this.#runs.values()].find((run) => run.lab === lab && run.isBusy);
    if (busyRun === undefined && !this.#labsBeingPlanned.has(lab)) return;
    throw new LabError('lab/busy', `${lab} is being changed: ${busyRun?.view().title ?? 'a run is starting'}.`, {
      fix: 'Wait until this has ended, or cancel it.',
    });
  }

  /** Returns a failed run that can be resumed. @throws LabError 'input/invalid' if the run has not failed */
  #getFailedRun(runId: string): LiveRun {
    const run = this.getRun(runId);
    this.refuseBusy(run.lab);
    if (run.canResume) return run;
    throw new LabError('input/invalid', `This run cannot be retried, kept or undone: its state is ${run.state}.`, {
      field: 'runId',
    });
  }

  /** Returns the run with this id. @throws LabError 'input/unknown' */
  getRun(runId: string): LiveRun {
    const run = this.#runs.get(runId);
    if (run === undefined) throw new LabError('input/unknown', `There is no run ${runId}.`, { field: 'runId' });
    return run;
  }

  /** Lists the runs that are active, or have failed and await the user's decision. */
  protected listOpenRuns(): readonly RunView[] {
    return [...this.#runs.values()].filter((run) => run.isBusy || run.state === 'failed').map((run) => run.view());
  }

  #notifyWatchers(): void {
    if (this.#listeners.size === 0) return;
    const openRuns = this.listOpenRuns();
    for (const listener of this.#listeners) listener(openRuns);
  }

  /** Drops the oldest ended runs beyond `maxEndedRuns`. Failed runs stay, since they await the user's decision. */
  #dropOldRuns(): void {
    const endedRuns = [...this.#runs.values()].filter((run) => !run.isBusy && run.state !== 'failed');
    for (const run of endedRuns.slice(0, Math.max(0, endedRuns.length - maxEndedRuns))) this.#runs.delete(run.id);
  }
}
