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
  /** Called with the steps that are about to run. @throws LabError if they must not run */
  readonly assertApproved?: (steps: readonly Step[]) => Promise<void>;
}

/**
 * Executes the steps of a plan on behalf of a `LiveRun`, and then the follow-up actions of a deploy. `record` lists the
 * run's steps with their states. Each follow-up action is planned, and its steps are appended to `record`, only when
 * the previous one is done. The progress of the follow-up actions is stored in the nodes, so that a later run can
 * continue if the backend is killed.
 */
export class PlannedSteps {
  /**
   * The lab's nodes and networks at planning time, if known. They save the first execution from listing them again.
   * Later executions do not get them, because steps may have changed the lab by then.
   */
  #resourcesAtPlanning: FoundResources | undefined;
  /** The number of follow-up actions that this run has completed. */
  #completedFollowUpCount = 0;
  /** Whether a follow-up action is under way: its steps are in `record`, and it has not been counted as completed. */
  #isFollowUpUnderWay = false;
  /** The promise of the plan's `onNodesRunning` hook. Null until the hook has been called. */
  #nodesRunningHookResult: Promise<void> | null = null;

  constructor(
    private readonly plan: RunPlan,
    private readonly record: ExecutionRecord,
    private readonly deps: PlannedStepsDependencies,
    private readonly hooks: { readonly onChange: () => void; readonly onStepEnded: (step: StepRecord) => void },
  ) {
    this.#resourcesAtPlanning = plan.found;
  }

  /** Runs all steps that are not done. @throws LabError of the failed step, or 'cancelled' */
  async run(signal: AbortSignal): Promise<void> {
    await this.#runPlanSteps(signal);
    const followUps = this.plan.followUps;
    if (followUps === undefined) return;
    // Each follow-up action is planned, run, and then marked as completed at the top of the next round. Marking comes
    // first so that it also covers an action that was under way when `run` was called: `#runPlanSteps` has just run
    // that action's remaining steps.
    for (;;) {
      if (this.#isFollowUpUnderWay) await this.#completeFollowUp(followUps);
      const steps = await followUps.planNext(this.#completedFollowUpCount);
      if (steps === null) return;
      await followUps.storeState(this.#completedFollowUpCount, 'begun');
      this.record.append(steps);
      this.#isFollowUpUnderWay = true;
      await this.#runPendingSteps(signal);
    }
  }

  /** Counts the action before storing its state, so that a retry continues with the next one even if storing fails. */
  async #completeFollowUp(followUps: NonNullable<RunPlan['followUps']>): Promise<void> {
    const completedIndex = this.#completedFollowUpCount;
    this.#completedFollowUpCount++;
    this.#isFollowUpUnderWay = false;
    await followUps.storeState(completedIndex, 'done');
  }

  /**
   * Appends steps to the run, and executes only those. If one fails, they are rolled back.
   * @throws LabError of the failed step, or 'cancelled'
   */
  async appendAndRun(steps: readonly Step[], signal: AbortSignal): Promise<void> {
    await this.deps.assertApproved?.(steps);
    const firstStepIndex = this.record.steps.length;
    this.record.append(steps);
    try {
      await executeSteps(this.record, this.deps, { ...this.hooks, signal, firstStepIndex });
    } catch (thrown) {
      throw await this.rollBack(thrown, firstStepIndex);
    }
  }

  /**
   * After a failure, runs the undo commands that must not wait for the user's decision, e.g. to restart a server that a
   * step has stopped. The scope `at once` selects them: it covers the steps marked `undoesWithoutAsking`, and `node`
   * steps that have an `undo`. Only the steps from `firstStepIndex` on are undone.
   * @returns `error`, or an error that also reports the failure of the rollback
   */
  async rollBack<E>(error: E, firstStepIndex = 0): Promise<E | LabError> {
    const [undoFailure] = await undoExecution(
      this.record,
      this.deps,
      this.hooks.onChange,
      /* scope */ 'at once',
      firstStepIndex,
    ).catch((thrown: unknown) => [{ why: toWireError(thrown).message }]);
    if (undoFailure === undefined) return error;
    const message = `${toWireError(error).message} The rollback failed too: ${undoFailure.why}`;
    return new LabError('command/failed', message, { ...toWireError(error), cause: error });
  }

  /**
   * Prepares a retry: plans the remaining steps again from the lab's current state. A follow-up action that was under
   * way is planned again when its turn comes.
   * @throws LabError
   */
  async replan(): Promise<void> {
    // Let the hook run again, in case it has failed or the nodes are created anew.
    this.#nodesRunningHookResult = null;
    // A retry by the user has no error as its cause. `replan` returns null if the steps stay the same.
    const steps = await this.plan.replan(/* cause */ null);
    this.#isFollowUpUnderWay = false;
    if (steps !== null) this.record.replan(steps);
  }

  /**
   * Runs the plan's own steps, without the follow-up actions. After a subnet conflict, plans again and repeats them.
   */
  async #runPlanSteps(signal: AbortSignal): Promise<void> {
    for (let attempts = 1; ; attempts++) {
      try {
        await this.#runPendingSteps(signal);
        await this.#nodesRunningHookResult;
        return;
      } catch (thrown) {
        // Two backends can choose the same subnet at the same time. The engine then refuses the second network, so undo
        // everything and plan again with other subnets.
        const subnetConflict = thrown instanceof LabError && thrown.code === 'engine/subnet-taken' ? thrown : null;
        if (subnetConflict === null || attempts === maxSubnetAttempts) throw thrown;
        await undoExecution(this.record, this.deps, () => undefined);
        const steps = await this.plan.replan(subnetConflict);
        // Null means that the steps stay the same, so they would run into the same conflict again.
        if (steps === null) throw thrown;
        this.record.replan(steps);
      }
    }
  }

  /** Checks the approval of the steps that are not done yet, and executes them. */
  async #runPendingSteps(signal: AbortSignal): Promise<void> {
    await this.deps.assertApproved?.(this.record.steps.filter(({ state }) => state !== 'done').map(({ step }) => step));
    const resourcesAtPlanning = this.#resourcesAtPlanning;
    this.#resourcesAtPlanning = undefined;
    return executeSteps(this.record, this.deps, {
      signal,
      onChange: this.hooks.onChange,
      onStepEnded: (stepRecord) => {
        this.hooks.onStepEnded(stepRecord);
        const { step, state } = stepRecord;
        const isBeforeFollowUps = this.#completedFollowUpCount === 0 && !this.#isFollowUpUnderWay;
        // A step of the kind `nodes` creates and starts the nodes.
        const areNodesRunning = step.kind === 'nodes' && (state === 'done' || state === 'skipped');
        if (isBeforeFollowUps && areNodesRunning) this.#startNodesRunningHook();
      },
      ...(resourcesAtPlanning === undefined ? {} : { knownResources: resourcesAtPlanning }),
    });
  }

  /**
   * Calls the plan's `onNodesRunning` hook, unless it has been called already. In a deploy, the hook writes the initial
   * progress of the follow-up actions to the nodes: none has run yet.
   */
  #startNodesRunningHook(): void {
    this.#nodesRunningHookResult ??= this.plan.onNodesRunning?.() ?? null;
    // Avoid an unhandled rejection. `#runPlanSteps` awaits the promise and throws its error.
    this.#nodesRunningHookResult?.catch(() => undefined);
  }
}
