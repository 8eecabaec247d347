import { LabError, toWireError } from '../../../shared/errors.ts';
import type { Found } from '../../engines/found.ts';
import type { ExecutionRecord, StepRecord } from '../steps/execution-record.ts';
import type { ExecutionDeps } from '../steps/execution.ts';
import { execute, undoExecution } from '../steps/execute.ts';
import type { Step } from '../steps/step.ts';
import type { RunPlan } from './run-plan.ts';

/** How many subnets a run tries if they turn out to be in use. */
const mostSubnets = 8;

export interface StepDeps extends ExecutionDeps {
  /** Gets the steps that are about to run, however they were planned. @throws LabError if they must not */
  readonly approve?: (steps: readonly Step[]) => Promise<void>;
}

/**
 * Runs the steps of a plan, and then the actions after the deploy, each of which is planned when the previous one is
 * done.
 */
export class PlannedSteps {
  /** What the engine has of the lab, if that is known. The first step changes it. */
  #found: Found | undefined;
  /** The number of completed actions of `plan.next`. */
  #nextDone = 0;
  /** Whether the record already contains the steps of the next action. */
  #nextPlanned = false;
  #noted: Promise<void> | null = null;

  constructor(
    private readonly plan: RunPlan,
    private readonly record: ExecutionRecord,
    private readonly deps: StepDeps,
    private readonly hooks: { readonly changed: () => void; readonly onStep: (step: StepRecord) => void },
  ) {
    this.#found = plan.found;
  }

  /** Runs all steps that are not done. @throws LabError of the failed step, or 'cancelled' */
  async run(signal: AbortSignal): Promise<void> {
    await this.#runOwn(signal);
    const { next } = this.plan;
    if (next === undefined) return;
    for (;;) {
      // Count it as done even if no node can store that: a retry continues with the next one.
      const ended = this.#nextPlanned ? this.#nextDone++ : null;
      this.#nextPlanned = false;
      if (ended !== null) await next.mark(ended, 'done');
      const steps = await next.steps(this.#nextDone);
      if (steps === null) return;
      await next.mark(this.#nextDone, 'begun');
      this.record.append(steps);
      this.#nextPlanned = true;
      await this.#runOpen(signal);
    }
  }

  /**
   * Adds steps, and runs only these. If one fails, what they have stopped is started again.
   * @throws LabError of the failed step, or 'cancelled'
   */
  async add(steps: readonly Step[], signal: AbortSignal): Promise<void> {
    const from = this.record.steps.length;
    this.record.append(steps);
    try {
      await execute(this.record, this.deps, { ...this.hooks, signal, from });
    } catch (thrown) {
      throw await this.goBack(thrown, from);
    }
  }

  /** Starts what failed steps have stopped. @returns their error, which also says if that has failed */
  async goBack<E>(error: E, from = 0): Promise<E | LabError> {
    const [failure] = await undoExecution(this.record, this.deps, this.hooks.changed, 'at once', from).catch(
      (thrown: unknown) => [{ why: toWireError(thrown).message }],
    );
    if (failure === undefined) return error;
    const message = `${toWireError(error).message} Going back failed, too: ${failure.why}`;
    return new LabError('command/failed', message, { ...toWireError(error), cause: error });
  }

  /** Plans the remaining steps again, from what exists now. @throws LabError */
  async replan(): Promise<void> {
    this.#noted = null;
    const steps = await this.plan.replan(null);
    this.#nextPlanned = false;
    if (steps !== null) this.record.replan(steps);
  }

  async #runOwn(signal: AbortSignal): Promise<void> {
    for (let attempts = 1; ; attempts++) {
      try {
        await this.#runOpen(signal);
        await this.#noted;
        return;
      } catch (thrown) {
        // Two backends can choose the same subnet at the same time. Then the engine refuses the second network.
        const taken = thrown instanceof LabError && thrown.code === 'engine/subnet-taken' ? thrown : null;
        if (taken === null || attempts === mostSubnets) throw thrown;
        await undoExecution(this.record, this.deps, () => undefined);
        const steps = await this.plan.replan(taken);
        if (steps === null) throw thrown;
        this.record.replan(steps);
      }
    }
  }

  async #runOpen(signal: AbortSignal): Promise<void> {
    await this.deps.approve?.(this.record.steps.filter(({ state }) => state !== 'done').map(({ step }) => step));
    const found = this.#found;
    this.#found = undefined;
    return execute(this.record, this.deps, {
      signal,
      changed: this.hooks.changed,
      onStep: (record) => {
        this.hooks.onStep(record);
        const { step, state } = record;
        const isOwn = this.#nextDone === 0 && !this.#nextPlanned;
        if (isOwn && step.kind === 'nodes' && (state === 'done' || state === 'skipped')) this.#note();
      },
      ...(found === undefined ? {} : { found }),
    });
  }

  /**
   * Starts `nodesMade` as soon as nodes are running. If the backend is killed from now on, they know that no action has
   * started.
   */
  #note(): void {
    this.#noted ??= this.plan.nodesMade?.() ?? null;
    // `#runOwn` awaits it, and throws its error.
    this.#noted?.catch(() => undefined);
  }
}
