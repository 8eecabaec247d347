import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import type { RunKind, RunView } from '../../../shared/model/run.ts';
import type { Engine, Engines } from '../../engines/engine.ts';
import type { RunsDeps } from './deps.ts';
import { observeDuringRun } from './hold-for-waits.ts';
import { changedElsewhere, isLabLocked, type LockLab } from './lab-lock.ts';
import { LiveRun, type RunDeps } from './live-run.ts';
import { Plans } from './plans.ts';
import type { RunPlan } from './run-plan.ts';
import { refuseDuringProof } from './snapshots/of-proofs.ts';
import { SubnetChoice } from './subnet-choice.ts';
import { refuseUnapproved } from './approval.ts';
import type { Step } from '../steps/step.ts';

/** How many ended runs are kept in memory. */
const remembered = 50;

/** Makes the plan of a run. The dependencies have the engine of its lab. */
export type Prepare = (plans: Plans, deps: RunsDeps) => Promise<RunPlan>;

/** What the runs of a lab have to do about its trial, which can be that of another process. */
export interface TrialRules {
  /** Whether a trial has made this lab for itself, and was interrupted. `finish` then destroys it. */
  isAbandoned(lab: string): Promise<boolean>;
  /** What `finish` does after an interrupted trial. Null if there was none. */
  planEnd(deps: RunsDeps, plans: Plans, lab: string): Promise<RunPlan | null>;
  /** @throws LabError 'lab/busy' if a trial would take a change for the effect of its faults */
  refuseWhileRunning(deps: RunsDeps, lab: string): Promise<void>;
  /** Is called before a run changes the lab. */
  changed(deps: RunsDeps, lab: string): Promise<void>;
  /** Returns when clients that keep writing are ready for a run. */
  announce(deps: RunsDeps, lab: string, kind: RunKind): Promise<void>;
  /** The step that removes the rows which such clients have left. Null if there are none. */
  leftRows(deps: RunsDeps, lab: string): Promise<Step | null>;
  /** Is called when the lab was destroyed. */
  destroyed(lab: string): Promise<void>;
}

export interface RunsParts extends Omit<RunsDeps, 'engine'> {
  readonly engine: Engines;
  /** Gets each run before it starts, for the command history. */
  readonly onRun?: (run: LiveRun) => void;
  /** Without it, only the runs of this backend take turns. */
  readonly lockLab?: LockLab;
  readonly trials?: TrialRules;
  readonly warningsOf?: RunDeps['warningsOf'];
}

/** The runs of this backend. A lab has one at a time, which can be watched, cancelled, retried and undone. */
export class LiveRuns {
  readonly #runs = new Map<string, LiveRun>();
  /** Labs whose next run is being planned. */
  readonly #preparing = new Set<string>();
  readonly #listeners = new Set<(runs: readonly RunView[]) => void>();
  protected readonly subnets: SubnetChoice;

  constructor(protected readonly deps: RunsParts) {
    this.subnets = new SubnetChoice(deps.engine);
  }

  /** Resolves when the run has stopped and was undone. */
  async cancel(runId: string): Promise<void> {
    await this.runOf(runId).cancel();
  }

  /** Runs the remaining steps of a failed run. @throws LabError 'lab/busy' */
  async retry(runId: string): Promise<{ readonly runId: string }> {
    await this.#resume(runId, (run) => run.retry());
    return { runId };
  }

  async keep(runId: string): Promise<void> {
    this.#failed(runId).keep();
  }

  async undo(runId: string): Promise<void> {
    const { ended } = await this.#resume(runId, (run) => run.undo());
    await ended;
  }

  /** One command of a step, with its secrets. @throws LabError 'input/unknown' */
  reveal(runId: string, step: string, command: number): { readonly line: string; readonly output: string } {
    const record = this.runOf(runId).record.steps.find((one) => one.step.id === step)?.commands[command];
    if (record === undefined) throw new LabError('input/unknown', `Step ${step} has no command ${command}.`);
    return { line: record.line, output: record.output };
  }

  /** Passes on the current view, then each change. @returns a function that ends this */
  watch(runId: string, onValue: (run: RunView) => void): () => void {
    return this.runOf(runId).watch(onValue);
  }

  /** Passes on the runs that are active or wait for the user. @returns a function that ends this */
  watchAll(onValue: (runs: readonly RunView[]) => void): () => void {
    this.#listeners.add(onValue);
    onValue(this.open());
    return () => this.#listeners.delete(onValue);
  }

  /** Resolves when the run is neither running nor being undone. */
  async done(runId: string): Promise<RunView> {
    return this.runOf(runId).settled();
  }

  /**
   * Makes a plan and runs it. If there is no plan, there is no run.
   * @param options `at`: the engine of a new lab. `always`: also while another process changes the lab, since a destroy
   *   has to work, and the engine itself refuses a second lab with the same name
   * @throws LabError 'lab/busy'
   */
  protected async begin(
    lab: string,
    prepare: Prepare,
    { at, always }: { at?: Promise<Engine>; always?: true } = {},
  ): Promise<string> {
    this.refuseBusy(lab);
    this.#preparing.add(lab);
    let unlock = () => {};
    try {
      const deps = { ...this.deps, engine: await (at ?? this.deps.engine.of(lab)) };
      unlock = await this.#lock(deps, lab, always);
      const plan = await prepare(new Plans(deps, this.subnets), deps);
      const approve = (steps: readonly Step[]) => refuseUnapproved(deps.recipes, steps, () => deps.engine.list(lab));
      // The run checks its steps itself. This way a refusal leaves no failed run behind.
      await approve(plan.steps);
      // After another run has changed the lab, an earlier failed one can no longer be retried or undone.
      for (const run of this.#runs.values()) if (run.lab === lab) run.keep();
      const { engine, images, labs, warningsOf } = deps;
      const record = labs.record.bind(labs);
      const run = new LiveRun(`run-${randomUUID().slice(0, 8)}`, plan, {
        engine,
        images,
        labs,
        record,
        approve,
        warningsOf,
      });
      this.#runs.set(run.id, run);
      this.#forgetOld();
      run.watch(() => this.#changed());
      this.deps.onRun?.(run);
      this.#follow(run, run.run(), unlock);
      return run.id;
    } catch (error) {
      unlock();
      throw error;
    } finally {
      this.#preparing.delete(lab);
    }
  }

  /** @returns a function that releases the lab @throws LabError 'lab/busy' */
  async #lock(deps: RunsDeps, lab: string, always = false): Promise<() => void> {
    const unlock = await this.deps.lockLab?.(deps.engine, lab);
    if (unlock !== null || always) return unlock ?? (() => {});
    // These say what the other process does.
    await refuseDuringProof(deps.engine, lab);
    await this.deps.trials?.refuseWhileRunning(deps, lab);
    throw changedElsewhere(lab);
  }

  /** Continues a failed run in one way or the other. @returns its end */
  async #resume(runId: string, how: (run: LiveRun) => Promise<void>): Promise<{ readonly ended: Promise<void> }> {
    const { lab } = this.#failed(runId);
    const unlock = await this.#lock(await this.depsOf(lab), lab);
    try {
      const run = this.#failed(runId);
      const ended = how(run);
      this.#follow(run, ended, unlock);
      return { ended };
    } catch (error) {
      unlock();
      throw error;
    }
  }

  /** With the engine of this lab. */
  async depsOf(lab: string): Promise<RunsDeps> {
    return { ...this.deps, engine: await this.deps.engine.of(lab) };
  }

  /** Labs that are being changed, or whose run is being planned. */
  protected busyLabs(): readonly string[] {
    return [...this.#preparing, ...[...this.#runs.values()].filter((run) => run.isBusy).map((run) => run.lab)];
  }

  #follow(run: LiveRun, running: Promise<void>, unlock: () => void): void {
    const { labs } = this.deps;
    labs.setRun(run.lab, run.id, { isDeploy: run.kind === 'deploy' });
    const release = run.kind === 'destroy' ? () => undefined : observeDuringRun(run, labs);
    const releaseTerminals = run.kind === 'restore-snapshot' ? this.deps.holdTerminals?.(run.lab) : undefined;
    void running.finally(() => {
      unlock();
      release();
      releaseTerminals?.();
      this.subnets.forget(run.lab);
      const removed = run.record.steps.flatMap(({ step, state }) =>
        step.kind === 'remove-nodes' && state === 'done' ? step.nodes : [],
      );
      labs.setRun(run.lab, null, { removed: run.kind === 'remove-node' ? removed : [] });
    });
  }

  /** Whether a run of another process has a lab. */
  async isChangedElsewhere(lab: string, engine: Engine): Promise<boolean> {
    return this.deps.lockLab !== undefined && (await isLabLocked(engine, lab)) && !this.busyLabs().includes(lab);
  }

  /** Whether a run of any process has a lab, or is being planned. */
  async isChanging(lab: string, engine: Engine): Promise<boolean> {
    if (this.busyLabs().includes(lab)) return true;
    const unlock = await this.deps.lockLab?.(engine, lab);
    unlock?.();
    return unlock === null;
  }

  /** @throws LabError 'lab/busy' while a run of this backend changes the lab */
  refuseBusy(lab: string): void {
    const busy = [...this.#runs.values()].find((run) => run.lab === lab && run.isBusy);
    if (busy === undefined && !this.#preparing.has(lab)) return;
    throw new LabError('lab/busy', `${lab} is being changed: ${busy?.view().title ?? 'a run is starting'}.`, {
      fix: 'Wait until this has ended, or cancel it.',
    });
  }

  /** @throws LabError 'input/invalid' if the run has not failed */
  #failed(runId: string): LiveRun {
    const run = this.runOf(runId);
    this.refuseBusy(run.lab);
    if (run.canResume) return run;
    throw new LabError('input/invalid', `This run cannot be retried, kept or undone: its state is ${run.state}.`, {
      field: 'runId',
    });
  }

  /** @throws LabError 'input/unknown' */
  runOf(runId: string): LiveRun {
    const run = this.#runs.get(runId);
    if (run === undefined) throw new LabError('input/unknown', `There is no run ${runId}.`, { field: 'runId' });
    return run;
  }

  protected open(): readonly RunView[] {
    return [...this.#runs.values()].filter((run) => run.isBusy || run.state === 'failed').map((run) => run.view());
  }

  #changed(): void {
    if (this.#listeners.size === 0) return;
    const open = this.open();
    for (const listener of this.#listeners) listener(open);
  }

  #forgetOld(): void {
    const ended = [...this.#runs.values()].filter((run) => !run.isBusy && run.state !== 'failed');
    for (const run of ended.slice(0, Math.max(0, ended.length - remembered))) this.#runs.delete(run.id);
  }
}
