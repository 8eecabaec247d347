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
 * action is planned only when the previous one is done. The progress of the follow-up actions is stored in the nodes,
 * so that a later run can continue if the backend is killed.
 */
export class PlannedSteps {
  /** The lab's nodes and networks at planning time, if known. Used once only, because the first step makes it stale. */
  #resourcesAtPlanning: FoundResources | undefined;
  /** The number of follow-up actions that this run has completed. */
  #completedFollowUps = 0;
  /** Whether the steps of the current follow-up action have been appended to `record`, the run's list of steps. */
  #isFollowUpInRecord = false;
  /**
   * The promise of the plan's `onNodesRunning` hook, which stores data on new nodes. Null until the hook has been
   * called.
   */
  #nodesMadeHookResult: Promise<void> | null = null;

  constructor(
    private readonly plan: RunPlan,
    private readonly record: ExecutionRecord,
    private readonly deps: PlannedStepsDependencies,
    private readonly hooks: { readonly changed: () => void; readonly onStep: (step: StepRecord) => void },
  ) {
    this.#resourcesAtPlanning = plan.found;
  }

  /** Runs all steps that are not done. @throws LabError of the failed step, or 'cancelled' */
  async run(signal: AbortSignal): Promise<void> {
    await this.#runPlanSteps(signal);
    const followUps = this.plan.followUps;
    if (followUps === undefined) return;
    for (;;) {
      // If a follow-up action is in the record, its steps have just finished. Count it before storing its state, so
      // that a retry continues with the next action even if storing fails.
      if (this.#isFollowUpInRecord) {
        const completedIndex = this.#completedFollowUps;
        this.#completedFollowUps++;
        this.#isFollowUpInRecord = false;
        await followUps.mark(completedIndex, 'done');
      }
      const steps = await followUps.planNext(this.#completedFollowUps);
      if (steps === null) return;
      await followUps.mark(this.#completedFollowUps, 'begun');
      this.record.append(steps);
      this.#isFollowUpInRecord = true;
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
   * After a failure, restarts whatever the steps from index `from` on have stopped, by running the undos that are
   * marked `undoAtOnce`.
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
    this.#nodesMadeHookResult = null;
    // Null means that the user retries, rather than an error forcing a new plan.
    const steps = await this.plan.replan(null);
    this.#isFollowUpInRecord = false;
    if (steps !== null) this.record.replan(steps);
  }

  /**
   * Runs the plan's own steps, without the follow-up actions. After a subnet conflict, plans again and repeats them.
   */
  async #runPlanSteps(signal: AbortSignal): Promise<void> {
    for (let attempts = 1; ; attempts++) {
      try {
        await this.#runPendingSteps(signal);
        await this.#nodesMadeHookResult;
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

  /** Checks the approval of the steps that are not done yet, and executes them. */
  async #runPendingSteps(signal: AbortSignal): Promise<void> {
    await this.deps.approve?.(this.record.steps.filter(({ state }) => state !== 'done').map(({ step }) => step));
    const found = this.#resourcesAtPlanning;
    this.#resourcesAtPlanning = undefined;
    return executeSteps(this.record, this.deps, {
      signal,
      changed: this.hooks.changed,
      onStep: (record) => {
        this.hooks.onStep(record);
        const { step, state } = record;
        const isBeforeFollowUps = this.#completedFollowUps === 0 && !this.#isFollowUpInRecord;
        if (isBeforeFollowUps && step.kind === 'nodes' && (state === 'done' || state === 'skipped'))
          this.#startNodesMadeHook();
      },
      ...(found === undefined ? {} : { found }),
    });
  }

  /**
   * Calls the plan's `onNodesRunning` hook once, as soon as the nodes are running. In a deploy, the hook stores in the
   * nodes that all follow-up actions are still to run.
   */
  #startNodesMadeHook(): void {
    this.#nodesMadeHookResult ??= this.plan.onNodesRunning?.() ?? null;
    // Avoid an unhandled rejection. `#runPlanSteps` awaits the promise and throws its error.
    this.#nodesMadeHookResult?.catch(() => undefined);
  }
}
