import { setImmediate } from 'node:timers';
import { LabError, toWireError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { refusalOf } from '../../../shared/model/refusal.ts';
import { publicKind, type Receipt, type RunKind, type RunState, type RunView } from '../../../shared/model/run.ts';
import { deferred } from '../../lib/deferred.ts';
import { ExecutionRecord } from '../steps/execution-record.ts';
import { undoExecution } from '../steps/execute.ts';
import { compare, takeInventory, type Inventory } from './lab-inventory.ts';
import { PlannedSteps, type StepDeps } from './planned-steps.ts';
import type { Conducted, RunPlan } from './run-plan.ts';
import { withCause } from './with-cause.ts';
import type { Warning } from '../../../shared/model/warning.ts';

export interface RunDeps extends StepDeps {
  readonly record: (lab: string, event: Omit<LabEvent, 'timestamp'>) => void;
  /** The warnings of a lab, for the cause of a failure. */
  readonly warningsOf?: ((lab: string) => Promise<readonly Warning[]>) | undefined;
}

/** What these runs have done stays when they are cancelled. */
const withoutUndo: readonly RunKind[] = ['destroy', 'remove-node', 'restore-snapshot'];

/**
 * A run, also after it has ended. Pushes a new {@link RunView} after changes, at most one per turn of the event loop.
 */
export class LiveRun {
  readonly startedAt = Date.now();
  readonly record: ExecutionRecord;
  readonly asRemedy: RunPlan['asRemedy'];
  #steps: PlannedSteps;
  #state: RunState = 'running';
  #endedAt: number | null = null;
  #closedTerminals = 0;
  #error: LabError | null = null;
  #receipt: Receipt | null = null;
  #abort = new AbortController();
  #settled = deferred();
  #view: RunView | null = null;
  #pushing = false;
  readonly #listeners = new Set<(view: RunView) => void>();

  constructor(
    readonly id: string,
    private plan: RunPlan,
    private readonly deps: RunDeps,
  ) {
    this.record = new ExecutionRecord(plan.steps, deps.engine.traits.lines, plan.lab);
    this.#steps = this.#stepsOf(plan);
    this.asRemedy = plan.asRemedy;
  }

  get lab(): string {
    return this.plan.lab;
  }

  get kind(): RunKind {
    return this.plan.kind;
  }

  /** A run that repairs what this one left broken. */
  get after(): RunPlan | null {
    return this.plan.after?.() ?? null;
  }

  get state(): RunState {
    return this.#state;
  }

  /** True while it changes the lab. */
  get isBusy(): boolean {
    return this.#state === 'running' || this.#state === 'undoing';
  }

  /** It has failed, and can be retried, kept or undone. */
  get canResume(): boolean {
    return this.plan.conducted === undefined && (this.#state === 'failed' || this.#state === 'kept');
  }

  view(): RunView {
    this.#view ??= this.#build();
    return this.#view;
  }

  /** Passes on the current view, then each change. @returns a function that ends this */
  watch(onValue: (view: RunView) => void): () => void {
    this.#listeners.add(onValue);
    onValue(this.view());
    return () => this.#listeners.delete(onValue);
  }

  /** Resolves when it is neither running nor being undone. */
  async settled(): Promise<RunView> {
    while (this.isBusy) await this.#settled.promise;
    return this.view();
  }

  /** Runs all steps. Never throws: the result is its state. */
  async run(): Promise<void> {
    this.#record('start');
    if (this.plan.conducted !== undefined) return this.#conduct(this.plan.conducted);
    // Terminals end with their nodes, so they have to be counted before.
    if (this.kind === 'destroy') this.#closedTerminals += this.plan.closeTerminals();
    try {
      await this.#steps.run(this.#abort.signal);
      while (this.plan.becomes !== undefined) {
        for (const step of this.record.steps) step.isFinal = true;
        this.plan = await this.plan.becomes();
        this.record.replan(this.plan.steps);
        this.#steps = this.#stepsOf(this.plan);
        if (this.plan.conducted !== undefined) return await this.#conduct(this.plan.conducted);
        await this.#steps.run(this.#abort.signal);
      }
      // Check that the engine has really removed everything.
      if (this.plan.before !== undefined) await this.#takeReceipt(this.plan.before, this.startedAt);
      if (this.kind === 'remove-node') this.plan.closeTerminals();
      if (this.#error === null) await this.plan.ended?.();
      this.#end(this.#error === null ? 'done' : 'failed');
    } catch (thrown) {
      const error = asLabError(thrown);
      if (error.code !== 'cancelled') {
        this.#error = await this.#advised(await this.#steps.goBack(await this.#explained(error)));
        this.#end('failed');
      } else if (withoutUndo.includes(this.kind)) {
        this.#end('cancelled');
      } else {
        await this.undo();
      }
    }
  }

  /** Runs the remaining steps, by a new plan. Never throws: the result is its state. */
  async retry(): Promise<void> {
    this.#abort = new AbortController();
    this.#error = null;
    this.#endedAt = null;
    this.#become('running');
    try {
      await this.#steps.replan();
    } catch (thrown) {
      this.#error = asLabError(thrown);
      this.#end('failed');
      return;
    }
    await this.run();
  }

  /** Cancels the run. Resolves when nothing of it is still running, and it was undone. */
  async cancel(): Promise<void> {
    if (this.#state === 'running') this.#abort.abort();
    if (this.#state === 'running' && this.plan.conducted !== undefined) this.#become('undoing');
    await this.settled();
  }

  /** Keeps what a failed run has created, so that the user can look for the cause. */
  keep(): void {
    if (this.#state === 'failed') this.#end('kept');
  }

  /** Undoes the steps of this run, newest first, and checks what remains. */
  async undo(): Promise<void> {
    this.#become('undoing');
    this.#error = null;
    try {
      const begun = Date.now();
      const before = await takeInventory(this.deps.engine, this.lab);
      const made = new Set(this.record.steps.flatMap((step) => step.made));
      this.#closedTerminals += this.plan.closeTerminals();
      const failures = await undoExecution(this.record, this.deps, () => this.#changed());
      // A container that the undo has recreated could be the only one, and has no states of the actions after the
      // deploy.
      if (this.record.steps.some(({ step }) => step.kind === 'remove-nodes' && step.again !== undefined))
        await this.plan.nodesMade?.().catch(() => undefined);
      // The others create nothing in the engine. Their steps show what was undone.
      if (this.kind !== 'action' && this.kind !== 'take-snapshot') await this.#takeReceipt(before, begun, made);
      const [failure] = failures;
      this.#error =
        failure === undefined ? null : new LabError('engine/refused', `Not everything could be undone: ${failure.why}`);
    } catch (thrown) {
      this.#error = asLabError(thrown);
    }
    this.#end(this.#error === null ? 'undone' : 'failed');
  }

  async #conduct(conducted: Conducted): Promise<void> {
    try {
      await conducted.conduct({
        run: (steps) => this.#steps.add(steps, this.#abort.signal),
        finish: (steps) => this.#steps.add(steps, new AbortController().signal),
      });
      this.#end('done');
    } catch (thrown) {
      const error = asLabError(thrown);
      const fix = conducted.wayBack ?? `The lab is not as it began. \`quorate finish ${this.lab}\` puts it back.`;
      if (!conducted.isBack()) this.#error = new LabError(error.code, error.message, { ...toWireError(error), fix });
      else if (error.code !== 'cancelled') this.#error = error;
      this.#end(conducted.isBack() ? 'undone' : 'kept');
    }
  }

  /** Before anything is undone, which could remove the cause. */
  async #explained(error: LabError): Promise<LabError> {
    const { warningsOf } = this.deps;
    if (warningsOf === undefined || this.kind === 'destroy') return error;
    return withCause(error, this.record.steps, () => warningsOf(this.lab));
  }

  async #advised(error: LabError): Promise<LabError> {
    // If the engine cannot be asked, the error of the run is the one to report.
    const advice = (await this.plan.advice?.().catch(() => null)) ?? null;
    if (advice === null) return error;
    const fix = error.fix === undefined ? advice : `${error.fix} ${advice}`;
    return new LabError(error.code, error.message, { ...toWireError(error), fix, cause: error });
  }

  #stepsOf(plan: RunPlan): PlannedSteps {
    return new PlannedSteps(plan, this.record, this.deps, {
      changed: () => this.#changed(),
      onStep: ({ step, state }) => this.#record('step', { step: step.id, state }),
    });
  }

  /** Compares what the engine has now. @param made names of what had to be removed; by default everything of the lab */
  async #takeReceipt(before: Inventory, begun: number, made?: ReadonlySet<string>): Promise<void> {
    const after = await takeInventory(this.deps.engine, this.lab);
    const compared = compare(before, this.plan.keepsSnapshots ? { ...after, snapshots: [] } : after, this.record);
    const remained = compared.remained.filter(({ name }) => made === undefined || made.has(name));
    this.#closedTerminals += this.plan.closeTerminals();
    const kept = this.plan.keepsSnapshots ? after.snapshots : [];
    this.#receipt = {
      ...compared,
      remained,
      ...(kept.length === 0 ? {} : { keptSnapshots: kept }),
      closedTerminals: this.#closedTerminals,
      ms: Date.now() - begun,
    };
    const [left] = this.#receipt.remained;
    if (this.kind === 'destroy' && left !== undefined) {
      this.#error = new LabError('engine/refused', `${left.name} still exists: ${left.why}`);
    }
  }

  #end(state: RunState): void {
    this.#endedAt = Date.now();
    this.#become(state);
    this.#record('end', {
      state,
      ...(refusalOf(this.#build()) === null ? {} : { refused: 'true' }),
      ...(this.#error === null ? {} : { error: this.record.secrets.mask(this.#error.message) }),
    });
  }

  #become(state: RunState): void {
    const was = this.isBusy;
    this.#state = state;
    this.#changed();
    if (was && !this.isBusy) {
      this.#settled.resolve();
    } else if (!was && this.isBusy) {
      this.#settled = deferred();
    }
  }

  #changed(): void {
    this.#view = null;
    if (this.#pushing) return;
    this.#pushing = true;
    setImmediate(() => {
      this.#pushing = false;
      for (const listener of this.#listeners) listener(this.view());
    });
  }

  get #snapshot(): { readonly snapshot?: string } {
    const { snapshot } = this.plan;
    return snapshot === undefined ? {} : { snapshot };
  }

  #record(action: 'start' | 'step' | 'end', attributes: Readonly<Record<string, string>> = {}): void {
    this.deps.record(this.lab, {
      type: 'run',
      action,
      actor_id: this.id,
      actor_name: this.plan.title,
      attributes: { kind: publicKind(this.kind), ...this.#snapshot, ...attributes },
    });
  }

  #build(): RunView {
    const { record } = this;
    const made = (kind: 'nodes' | 'networks') =>
      record.steps.filter(({ step }) => step.kind === kind).reduce((sum, step) => sum + step.made.length, 0);
    return {
      id: this.id,
      lab: this.lab,
      kind: this.kind,
      title: this.plan.title,
      ...this.#snapshot,
      state: this.#state,
      startedAt: this.startedAt,
      endedAt: this.#endedAt,
      steps: record.views(),
      ...(this.plan.conducted === undefined ? {} : { addsSteps: true }),
      ...(this.#error === null ? {} : { error: record.maskError(toWireError(this.#error)) }),
      made: { containers: made('nodes'), networks: made('networks') },
      ...(this.#receipt === null ? {} : { receipt: this.#receipt }),
      ...(this.plan.drill === undefined ? {} : { drill: this.plan.drill() }),
      ...(this.plan.experiment === undefined ? {} : { experiment: this.plan.experiment() }),
      ...(this.plan.proof === undefined ? {} : { proof: this.plan.proof() }),
      ...(this.plan.loaded === undefined ? {} : { loaded: this.plan.loaded() }),
    };
  }
}

function asLabError(thrown: unknown): LabError {
  return thrown instanceof LabError ? thrown : new LabError('internal', toWireError(thrown).message, { cause: thrown });
}
