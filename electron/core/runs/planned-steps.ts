import { LabError, toWireError } from '../../../shared/errors.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { ExecutionRecord, StepRecord } from '../steps/execution-record.ts';
import type { ExecutionDeps } from '../steps/execution.ts';
import { executeSteps, undoExecution } from '../steps/execute.ts';
import type { Step } from '../steps/step.ts';
import type { RunPlan } from './run-plan.ts';

/** How many times a run chooses subnets before it gives up, if they keep turning out to be in use. */
const maxSubnetAttempts = 8;

/** The services for executing steps, plus an approval check. */
export interface PlannedStepsDependencies extends ExecutionDeps {
  /** Called with the steps that are about to run, however they were planned. @throws LabError if they must not run */
  readonly approve?: (steps: readonly Step[]) => Promise<void>;
}

/**
 * Executes the steps of a plan on behalf of a `LiveRun`, and then the follow-up actions of a deploy. Each follow-up
 * action is planned only when the previous one is done.
 */
export class PlannedSteps {
  /** The lab's nodes and networks at planning time, if known. Used once only, because the first step makes it stale. */
  #found: FoundResources | undefined;
  /** The number of completed follow-up actions (`plan.next`). */
  #nextDone = 0;
  /** Whether the record already contains the steps of the current follow-up action. */
  #nextPlanned = false;
  #nodesMadeHook: Promise<void> | null = null;

  constructor(
    private readonly plan: RunPlan,
    private readonly record: ExecutionRecord,
    private readonly deps: PlannedStepsDependencies,
    private readonly hooks: { readonly changed: () => void; readonly onStep: (step: StepRecord) => void },
  ) {
    this.#found = plan.found;
  }

  /** Runs all steps that are not done. @throws LabError of the failed step, or 'cancelled' */
  async run(signal: AbortSignal): Promise<void> {
    await this.#runPlanSteps(signal);
    const { next } = this.plan;
    if (next === undefined) return;
    for (;;) {
      // Count the action as done even if no node can store that, so that a retry continues with the next one.
      const completedIndex = this.#nextPlanned ? this.#nextDone++ : null;
      this.#nextPlanned = false;
      if (completedIndex !== null) await next.mark(completedIndex, 'done');
      const steps = await next.steps(this.#nextDone);
      if (steps === null) return;
      await next.mark(this.#nextDone, 'begun');
      this.record.append(steps);
      this.#nextPlanned = true;
      await this.#runPendingSteps(signal);
    }
  }

  /**
   * Appends steps to the run, and executes only those. If one fails, whatever they stopped is started again.
   * @throws LabError of the failed step, or 'cancelled'
   */
  async add(steps: readonly Step[], signal: AbortSignal): Promise<void> {
    const from = this.record.steps.length;
    this.record.append(steps);
    try {
      await executeSteps(this.record, this.deps, { ...this.hooks, signal, from });
    } catch (thrown) {
      throw await this.rollBack(thrown, from);
    }
  }

  /**
   * Runs the immediate undos (`undoAtOnce`) after a failure, which restart what the steps from index `from` on have
   * stopped.
   * @returns `error`, or an error that also reports the failure of the rollback
   */
  async rollBack<E>(error: E, from = 0): Promise<E | LabError> {
    const [failure] = await undoExecution(this.record, this.deps, this.hooks.changed, 'at once', from).catch(
      (thrown: unknown) => [{ why: toWireError(thrown).message }],
    );
    if (failure === undefined) return error;
    const message = `${toWireError(error).message} The rollback failed too: ${failure.why}`;
    return new LabError('command/failed', message, { ...toWireError(error), cause: error });
  }

  /** Plans the remaining steps again from the lab's current state. @throws LabError */
  async replan(): Promise<void> {
    this.#nodesMadeHook = null;
    const steps = await this.plan.replan(null);
    this.#nextPlanned = false;
    if (steps !== null) this.record.replan(steps);
  }

  async #runPlanSteps(signal: AbortSignal): Promise<void> {
    for (let attempts = 1; ; attempts++) {
      try {
        await this.#runPendingSteps(signal);
        await this.#nodesMadeHook;
        return;
      } catch (thrown) {
        // Two backends can choose the same subnet at the same time. The engine then refuses the second network, so undo
        // everything and plan again with other subnets.
        const subnetConflict = thrown instanceof LabError && thrown.code === 'engine/subnet-taken' ? thrown : null;
        if (subnetConflict === null || attempts === maxSubnetAttempts) throw thrown;
        await undoExecution(this.record, this.deps, () => undefined);
        const steps = await this.plan.replan(subnetConflict);
        if (steps === null) throw thrown;
        this.record.replan(steps);
      }
    }
  }

  async #runPendingSteps(signal: AbortSignal): Promise<void> {
    await this.deps.approve?.(this.record.steps.filter(({ state }) => state !== 'done').map(({ step }) => step));
    const found = this.#found;
    this.#found = undefined;
    return executeSteps(this.record, this.deps, {
      signal,
      changed: this.hooks.changed,
      onStep: (record) => {
        this.hooks.onStep(record);
        const { step, state } = record;
        const isPlanStep = this.#nextDone === 0 && !this.#nextPlanned;
        if (isPlanStep && step.kind === 'nodes' && (state === 'done' || state === 'skipped'))
          this.#startNodesMadeHook();
      },
      ...(found === undefined ? {} : { found }),
    });
  }

  /**
   * Calls the plan's `nodesMade` hook as soon as the nodes are running. If the backend is killed after that, the nodes
   * have a record that no follow-up action has started.
   */
  #startNodesMadeHook(): void {
    this.#nodesMadeHook ??= this.plan.nodesMade?.() ?? null;
    // Avoid an unhandled rejection. `#runPlanSteps` awaits the promise and throws its error.
    this.#nodesMadeHook?.catch(() => undefined);
  }
}
