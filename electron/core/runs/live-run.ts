import { setImmediate } from 'node:timers';
import { LabError, toWireError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { findRunRefusal } from '../../../shared/model/refusal.ts';
import {
  toPublicRunKind,
  type RemovalReceipt,
  type RunKind,
  type RunState,
  type RunView,
} from '../../../shared/model/run.ts';
import { deferred } from '../../lib/deferred.ts';
import { isLabReplacedError } from '../labs/lab-binding.ts';
import { ExecutionRecord } from '../steps/execution-record.ts';
import { undoExecution } from '../steps/execute.ts';
import { compareInventories, takeInventory, type LabInventory } from './lab-inventory.ts';
import { PlannedSteps, type PlannedStepsDependencies } from './planned-steps.ts';
import type { ConductedRun, RunPlan } from './run-plan.ts';
import { addFailureCause } from './failure-cause.ts';
import type { Warning } from '../../../shared/model/warning.ts';

/** The services that one `LiveRun` needs. */
export interface LiveRunDependencies extends PlannedStepsDependencies {
  /** Adds an event to the lab's flight recorder. */
  readonly recordEvent: (lab: string, event: Omit<LabEvent, 'timestamp'>) => void;
  /** Returns the current warnings of a lab, which may explain why a step failed. */
  readonly getWarnings?: ((lab: string) => Promise<readonly Warning[]>) | undefined;
}

/** The kinds of run that are not undone when they are cancelled. */
export const kindsWithoutUndo: readonly RunKind[] = ['destroy', 'remove-node', 'restore-snapshot'];

/**
 * One run: executes the steps of a plan, tracks their state, and can be cancelled.
 *
 * An ordinary run starts as `running`, and ends as `done` or `failed`. A failure is followed by a *rollback*, which
 * only restarts what the steps have stopped. The user can then retry the run, keep what it has created (`kept`), or
 * *undo* it, which reverses its steps (`undoing`, then `undone`). A cancellation undoes the run if its kind can be
 * undone, and otherwise ends it as `cancelled`.
 *
 * A *conducted* run has no fixed list of steps: its plan adds steps as it goes, and restores the lab itself after a
 * failure.
 *
 * After changes the run sends a new {@link RunView} to its watchers, at most once per turn of the event loop.
 */
export class LiveRun {
  readonly startedAt = Date.now();
  readonly record: ExecutionRecord;
  readonly equivalentRemedy: RunPlan['equivalentRemedy'];
  readonly work: RunPlan['work'];
  #steps: PlannedSteps;
  #state: RunState = 'running';
  #endedAt: number | null = null;
  #closedTerminalCount = 0;
  #error: LabError | null = null;
  /** After a destroy or an undo: what was removed, what remains, and how many terminals were closed. */
  #receipt: RemovalReceipt | null = null;
  #abortController = new AbortController();
  #whenSettled = deferred();
  #view: RunView | null = null;
  #isNotifyScheduled = false;
  readonly #listeners = new Set<(view: RunView) => void>();

  constructor(
    readonly id: string,
    private plan: RunPlan,
    private readonly deps: LiveRunDependencies,
  ) {
    this.record = new ExecutionRecord(plan.steps, deps.engine.traits.commandLines, plan.lab);
    this.#steps = this.#createPlannedSteps(plan);
    this.equivalentRemedy = plan.equivalentRemedy;
    this.work = plan.work;
  }

  get lab(): string {
    return this.plan.lab;
  }

  get act(): RunPlan['act'] {
    return this.plan.act;
  }

  get kind(): RunKind {
    return this.plan.kind;
  }

  /**
   * The plan of a later run that repairs what this run left broken, such as the node of a drill. Null if there is none.
   */
  get repairPlan(): RunPlan | null {
    return this.plan.planRepair?.() ?? null;
  }

  /** Whether further steps will be planned when the present ones are done. */
  get hasFurtherPlans(): boolean {
    return this.plan.followUps !== undefined || this.plan.planNext !== undefined;
  }

  get state(): RunState {
    return this.#state;
  }

  /** Whether the run is changing the lab: running or being undone. */
  get isBusy(): boolean {
    return this.#state === 'running' || this.#state === 'undoing';
  }

  /** Whether the run has failed and can be retried, kept or undone. This is never true of a conducted run. */
  get canResume(): boolean {
    return this.plan.conductedRun === undefined && (this.#state === 'failed' || this.#state === 'kept');
  }

  view(): RunView {
    this.#view ??= this.#buildView();
    return this.#view;
  }

  /** Calls `onValue` with the current view, then after each change. @returns a function that unsubscribes */
  watch(onValue: (view: RunView) => void): () => void {
    this.#listeners.add(onValue);
    onValue(this.view());
    return () => this.#listeners.delete(onValue);
  }

  /** Resolves with the view once the run is neither running nor being undone. */
  async waitUntilSettled(): Promise<RunView> {
    while (this.isBusy) await this.#whenSettled.promise;
    return this.view();
  }

  /** Executes all steps. Never throws: the outcome is reported in `state`. */
  async run(): Promise<void> {
    this.#recordEvent('start');
    if (this.plan.conductedRun !== undefined) return this.#conduct(this.plan.conductedRun);
    // Terminals die with their nodes, so close them first, while they can still be counted.
    if (this.kind === 'destroy') this.#closeAndCountTerminals();
    try {
      await this.#steps.run(this.#abortController.signal);
      // A plan can continue with a second plan (`planNext`). The steps of the first can then no longer be undone.
      while (this.plan.planNext !== undefined) {
        for (const step of this.record.steps) step.isFromEarlierPlan = true;
        this.plan = await this.plan.planNext();
        this.record.replan(this.plan.steps);
        this.#steps = this.#createPlannedSteps(this.plan);
        if (this.plan.conductedRun !== undefined) return await this.#conduct(this.plan.conductedRun);
        await this.#steps.run(this.#abortController.signal);
      }
      // Check that the engine has really removed all objects of a destroy. If not, `#checkRemoval` sets `#error`.
      if (this.plan.objectsToRemove !== undefined) await this.#checkRemoval(this.plan.objectsToRemove, this.startedAt);
      // Close the terminals of the removed node. They are not counted, because this kind of run has no receipt when it
      // succeeds.
      if (this.kind === 'remove-node') this.plan.closeTerminals();
      if (this.#error === null) await this.plan.onDone?.();
      this.#end(this.#error === null ? 'done' : 'failed');
    } catch (thrown) {
      const error = asLabError(thrown);
      if (error.code !== 'cancelled') {
        const errorWithCause = await this.#addCause(error);
        const errorAfterRollback = await this.#steps.rollBack(errorWithCause);
        this.#error = await this.#addAdvice(errorAfterRollback);
        this.#end('failed');
      } else if (kindsWithoutUndo.includes(this.kind)) {
        this.#end('cancelled');
      } else {
        await this.undo();
      }
    }
  }

  /** Plans the remaining steps again and executes them. Never throws: the outcome is reported in `state`. */
  async retry(): Promise<void> {
    this.#abortController = new AbortController();
    this.#error = null;
    this.#endedAt = null;
    this.#setState('running');
    try {
      await this.#steps.replan();
    } catch (thrown) {
      this.#error = asLabError(thrown);
      this.#end('failed');
      return;
    }
    await this.run();
  }

  /** Cancels the run. Resolves when none of its work is still running and any undo has finished. */
  async cancel(): Promise<void> {
    if (this.#state === 'running') this.#abortController.abort();
    if (this.#state === 'running' && this.plan.conductedRun !== undefined) this.#setState('undoing');
    await this.waitUntilSettled();
  }

  /** Keeps what a failed run has created, so that the user can look for the cause. */
  keep(): void {
    if (this.#state === 'failed') this.#end('kept');
  }

  /** Undoes the steps of this run, newest first, and checks what remains. */
  async undo(): Promise<void> {
    this.#setState('undoing');
    this.#error = null;
    try {
      const startedAt = Date.now();
      const before = await takeInventory(this.deps.engine, this.lab);
      // The names of the containers and networks that the steps have created.
      const createdNames = new Set(this.record.steps.flatMap((step) => step.createdResourceNames));
      this.#closeAndCountTerminals();
      const failures = await undoExecution(this.record, this.deps, () => this.#notifyWatchers());
      // A container that the undo has recreated lacks the states of the follow-up actions, which are stored in the
      // nodes. `onNodesRunning` writes them again.
      const hasRecreatedNode = this.record.steps.some(
        ({ step }) => step.kind === 'remove-nodes' && step.recreateOnUndo !== undefined,
      );
      if (hasRecreatedNode) await this.plan.onNodesRunning?.().catch(() => undefined);
      // Actions and snapshots get no receipt of removed objects. Their steps show what was undone.
      if (this.kind !== 'action' && this.kind !== 'take-snapshot')
        await this.#checkRemoval(before, startedAt, createdNames);
      const [failure] = failures;
      if (failure === undefined) await this.plan.onUndone?.();
      this.#error =
        failure === undefined ? null : new LabError('engine/refused', `Not everything could be undone: ${failure.why}`);
    } catch (thrown) {
      // If another lab has the name, nothing of a deploy is left to undo.
      this.#error = this.kind === 'deploy' && isLabReplacedError(thrown) ? null : asLabError(thrown);
    }
    this.#end(this.#error === null ? 'undone' : 'failed');
  }

  /**
   * Executes a conducted run. Its plan can add steps that a cancellation stops (`run`), and steps that it does not
   * (`runUncancellable`). After a failure or cancellation, the run ends as `undone` if the plan has restored the lab,
   * and otherwise as `kept`.
   */
  async #conduct(conducted: ConductedRun): Promise<void> {
    try {
      await conducted.conduct({
        run: (steps) => this.#steps.appendAndRun(steps, this.#abortController.signal),
        runUncancellable: (steps) => this.#steps.appendAndRun(steps, new AbortController().signal),
      });
      this.#end('done');
    } catch (thrown) {
      const error = asLabError(thrown);
      const fix =
        conducted.recoveryAdvice ?? `The lab is not in its original state. \`quorate finish ${this.lab}\` restores it.`;
      if (!conducted.isRolledBack())
        this.#error = new LabError(error.code, error.message, { ...toWireError(error), fix });
      else if (error.code !== 'cancelled') this.#error = error;
      this.#end(conducted.isRolledBack() ? 'undone' : 'kept');
    }
  }

  /**
   * Adds the likely cause, from the lab's warnings, to an error. Call it before any rollback, which could remove the
   * cause.
   */
  async #addCause(error: LabError): Promise<LabError> {
    // The warnings would be those of the other lab.
    if (isLabReplacedError(error)) return error;
    const outerCause = await this.plan.findOuterCause?.(error);
    if (outerCause) return outerCause;
    const { getWarnings } = this.deps;
    if (getWarnings === undefined || this.kind === 'destroy') return error;
    return addFailureCause(error, this.record.steps, () => getWarnings(this.lab));
  }

  /** Appends the plan's advice on how to continue to the fix of an error. */
  async #addAdvice(error: LabError): Promise<LabError> {
    // If the advice cannot be computed (e.g. the engine is unreachable), report the run's own error unchanged.
    const advice = (await this.plan.getFailureAdvice?.().catch(() => null)) ?? null;
    if (advice === null) return error;
    const fix = error.fix === undefined ? advice : `${error.fix} ${advice}`;
    return new LabError(error.code, error.message, { ...toWireError(error), fix, cause: error });
  }

  /** Closes the terminals that the run makes unusable, and counts them for the receipt. */
  #closeAndCountTerminals(): void {
    this.#closedTerminalCount += this.plan.closeTerminals();
  }

  #createPlannedSteps(plan: RunPlan): PlannedSteps {
    return new PlannedSteps(plan, this.record, this.deps, {
      onChange: () => this.#notifyWatchers(),
      onStepEnded: ({ step, state }) => this.#recordEvent('step', { step: step.id, state }),
    });
  }

  /**
   * Builds the receipt of a removal, which lists what was removed and what remains, by comparing `before` with what the
   * engine has now. If a destroy has left something behind, this also sets `#error`.
   * @param namesToRemove the names of the objects that should have been removed; by default everything of the lab
   */
  async #checkRemoval(before: LabInventory, startedAt: number, namesToRemove?: ReadonlySet<string>): Promise<void> {
    const { engine } = this.deps;
    const [found, leftoverNetworks] = await Promise.all([
      takeInventory(engine, this.lab),
      engine.networks.listLeftovers?.(this.lab),
    ]);
    // Another process that watches the lab may have started a sidecar meanwhile.
    const lateSidecars = this.kind === 'destroy' ? found.sidecars.filter((one) => !before.sidecars.includes(one)) : [];
    await Promise.allSettled(lateSidecars.map((name) => engine.sidecars.remove(name)));
    const after = lateSidecars.length === 0 ? found : await takeInventory(engine, this.lab);
    // Snapshots that the plan keeps on purpose are not leftovers.
    const leftovers = this.plan.keepsSnapshots ? { ...after, snapshots: [] } : after;
    const comparison = compareInventories(before, leftovers, this.record, leftoverNetworks);
    const remained = comparison.remained.filter(({ name }) => namesToRemove === undefined || namesToRemove.has(name));
    // The user may have opened more terminals during the removal.
    this.#closeAndCountTerminals();
    const keptSnapshots = this.plan.keepsSnapshots ? after.snapshots : [];
    this.#receipt = {
      ...comparison,
      remained,
      ...(keptSnapshots.length === 0 ? {} : { keptSnapshots }),
      closedTerminals: this.#closedTerminalCount,
      ms: Date.now() - startedAt,
    };
    // A leftover network is no part of the lab any more, and a retry could not remove it.
    const firstRemaining = remained.find(({ name }) => leftoverNetworks?.some((one) => one.name === name) !== true);
    if (this.kind === 'destroy' && firstRemaining !== undefined) {
      this.#error = new LabError('engine/refused', `${firstRemaining.name} still exists: ${firstRemaining.why}`);
    }
  }

  /** Sets the final state, and reports it to the flight recorder. */
  #end(state: RunState): void {
    this.#endedAt = Date.now();
    this.#setState(state);
    const wasRefused = findRunRefusal(this.#buildView()) !== null;
    this.#recordEvent('end', {
      state,
      ...(wasRefused ? { refused: 'true' } : {}),
      ...(this.#error === null ? {} : { error: this.record.secrets.mask(this.#error.message) }),
    });
  }

  /** Sets the state, and resolves or renews the promise that `waitUntilSettled` waits for. */
  #setState(state: RunState): void {
    const wasBusy = this.isBusy;
    this.#state = state;
    this.#notifyWatchers();
    if (wasBusy && !this.isBusy) {
      this.#whenSettled.resolve();
    } else if (!wasBusy && this.isBusy) {
      this.#whenSettled = deferred();
    }
  }

  /** Discards the cached view, and schedules one notification for the next turn of the event loop. */
  #notifyWatchers(): void {
    this.#view = null;
    if (this.#isNotifyScheduled) return;
    this.#isNotifyScheduled = true;
    setImmediate(() => {
      this.#isNotifyScheduled = false;
      for (const listener of this.#listeners) listener(this.view());
    });
  }

  get #snapshotField(): { readonly snapshot?: string } {
    const { snapshot } = this.plan;
    return snapshot === undefined ? {} : { snapshot };
  }

  #recordEvent(action: 'start' | 'step' | 'end', attributes: Readonly<Record<string, string>> = {}): void {
    this.deps.recordEvent(this.lab, {
      type: 'run',
      action,
      actor_id: this.id,
      actor_name: this.plan.title,
      attributes: { kind: toPublicRunKind(this.kind), ...this.#snapshotField, ...attributes },
    });
  }

  #buildView(): RunView {
    const { record } = this;
    const countCreated = (kind: 'nodes' | 'networks') =>
      record.steps
        .filter(({ step }) => step.kind === kind)
        .reduce((sum, step) => sum + step.createdResourceNames.length, 0);
    return {
      id: this.id,
      lab: this.lab,
      kind: this.kind,
      title: this.plan.title,
      ...this.#snapshotField,
      state: this.#state,
      startedAt: this.startedAt,
      endedAt: this.#endedAt,
      steps: record.buildStepViews(),
      ...(this.plan.conductedRun === undefined ? {} : { addsSteps: true }),
      ...(this.#error === null ? {} : { error: record.maskError(toWireError(this.#error)) }),
      made: { containers: countCreated('nodes'), networks: countCreated('networks') },
      ...(this.#receipt === null ? {} : { receipt: this.#receipt }),
      ...(this.plan.getDrillView === undefined ? {} : { drill: this.plan.getDrillView() }),
      ...(this.plan.getExperimentView === undefined ? {} : { experiment: this.plan.getExperimentView() }),
      ...(this.plan.getProofView === undefined ? {} : { proof: this.plan.getProofView() }),
      ...(this.plan.getLoadResult === undefined ? {} : { loaded: this.plan.getLoadResult() }),
    };
  }
}

function asLabError(thrown: unknown): LabError {
  return thrown instanceof LabError ? thrown : new LabError('internal', toWireError(thrown).message, { cause: thrown });
}
