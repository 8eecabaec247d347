import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeWork } from '../../../shared/model/node-work.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import { planInspectTimeoutMs } from '../../core/runs/read-lab.ts';
import type { StepConductor } from '../../core/runs/run-plan.ts';
import type { Step, StepOf, StepTaskContext } from '../../core/steps/step.ts';
import type { Suspension } from '../../lib/suspensions.ts';
import type { SleepGuard } from './sleep-guard.ts';

/** A generous timeout for steps that enforce their own, shorter timeouts. */
const outerTimeoutMs = 900_000;

type WorkStep = StepOf<'work'>;

/** Wraps a function as a step. @param commandLines the commands that the function will run, for display */
export const workStep = (
  id: string,
  title: string,
  work: WorkStep['run'],
  commandLines: WorkStep['commandLines'] = [],
): Step => ({
  kind: 'work',
  id,
  title,
  timeout: outerTimeoutMs,
  commandLines,
  run: work,
});

/**
 * A trial's access to the run in which it takes place. It adds steps to the run as the trial proceeds, and inspects and
 * waits for the lab's view.
 */
export class TrialStage {
  readonly #usedStepIds = new Set<string>();
  #isUncancellable = false;

  constructor(
    readonly deps: RunsDeps,
    readonly lab: string,
    private readonly conductor: StepConductor,
    /** Ends the cancellable steps after the computer has slept. A rollback still runs. */
    private readonly sleepGuard?: SleepGuard,
  ) {}

  /** The sleep of the computer that ends this trial, or null. */
  get sleep(): Suspension | null {
    return this.sleepGuard?.sleep ?? null;
  }

  /**
   * Adds steps to the run and executes them. Duplicate step ids get a prefix.
   * @param options with `whole`, a cancellation waits until the steps have finished
   * @throws LabError
   */
  async runSteps(steps: readonly Step[], { whole: mustFinish = false } = {}): Promise<void> {
    if (steps.length === 0) return;
    const uniqueSteps = steps.map((step) => {
      const id = this.#usedStepIds.has(step.id) ? `${this.#usedStepIds.size + 1}:${step.id}` : step.id;
      this.#usedStepIds.add(id);
      return { ...step, id };
    });
    const { conductor, sleepGuard } = this;
    if (mustFinish || this.#isUncancellable) await conductor.runUncancellable(uniqueSteps);
    else if (sleepGuard === undefined) await conductor.run(uniqueSteps);
    else await sleepGuard.run(() => conductor.run(uniqueSteps.map((step) => sleepGuard.guardStep(step))));
  }

  /** Runs a function as one step. @throws LabError */
  async runStep<T>(id: string, title: string, work: (...args: Parameters<WorkStep['run']>) => Promise<T>): Promise<T> {
    // A step returns nothing, so pass its one result out through an array.
    const results: T[] = [];
    const step = workStep(id, title, async (...args) => {
      results.push(await work(...args));
    });
    await this.runSteps([step]);
    return results[0] as T;
  }

  /** Runs `work` so that a cancellation stops none of the steps that it adds. */
  async runUncancellable<T>(work: () => Promise<T>): Promise<T> {
    const wasUncancellable = this.#isUncancellable;
    this.#isUncancellable = true;
    return work().finally(() => (this.#isUncancellable = wasUncancellable));
  }

  /** Runs `task`, while views say that Quorate is working on these nodes, and do not blame them. */
  workOnNodes<T>(work: NodeWork | undefined, task: () => Promise<T>): Promise<T> {
    const { nodeWork } = this.deps;
    return work === undefined || work.nodes.length === 0 || nodeWork === undefined
      ? task()
      : nodeWork.during(this.lab, work, task);
  }

  /** Multiplies a timeout by the engine's timeout factor. */
  scaleTimeout(timeoutMs: number): number {
    return timeoutMs * (this.deps.engine.traits.timeoutFactor ?? 1);
  }

  /** Returns a fresh view of the lab, with the current states of its nodes and links. */
  inspectLab(): Promise<LabView> {
    return this.deps.labs.inspect(this.lab, { timeoutMs: planInspectTimeoutMs });
  }

  /**
   * Waits for the first view for which `unmet` returns null. The wait cannot be cancelled.
   * @throws LabError 'step/timeout'
   */
  async waitForView(timeoutMs: number, unmet: (view: LabView) => string | null): Promise<LabView> {
    let latestView = await this.inspectLab();
    const waitOptions = { timeoutMs: this.scaleTimeout(timeoutMs), signal: new AbortController().signal };
    const rememberAndCheck = (view: LabView) => {
      latestView = view;
      return unmet(view);
    };
    await this.deps.labs.waitFor(this.lab, rememberAndCheck, waitOptions);
    return latestView;
  }

  /**
   * Waits until `unmet` returns null, and meanwhile shows its text as the step's progress.
   * @returns null on success, or the last text of `unmet` on timeout
   */
  async waitWithProgress(
    task: StepTaskContext,
    timeoutMs: number,
    unmet: (view: LabView) => string | null,
  ): Promise<string | null> {
    let lastUnmet = 'no node responds';
    const onUnmet = (text: string) => {
      lastUnmet = text;
      task.note(text);
    };
    try {
      await this.deps.labs.waitFor(this.lab, unmet, {
        timeoutMs: this.scaleTimeout(timeoutMs),
        signal: task.signal,
        onUnmet,
      });
      task.note('');
      return null;
    } catch (error) {
      if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
      return lastUnmet;
    }
  }
}
