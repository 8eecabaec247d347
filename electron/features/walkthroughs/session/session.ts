import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { StepProgress, WalkthroughView, WalkthroughWork } from '../../../../shared/walkthrough/view.ts';
import {
  listReplacementLabs,
  type ValidationProblem,
  type Walkthrough,
  type WalkthroughStep,
} from '../../../../shared/walkthrough/walkthrough.ts';
import { bindServices } from '../../../core/labs/bind-services.ts';
import { LabBinding } from '../../../core/labs/lab-binding.ts';
import { QuestionAnswers } from './answers.ts';
import type { WalkthroughProgress } from '../storage/progress-store.ts';
import type { LabShell } from './lab-shell.ts';
import { SessionWork, type SessionOperation } from './session-work.ts';
import { findNextInCourse } from '../storage/shipped.ts';
import { StepChecks } from './step-checks.ts';
import { StepCommands, type StepCommandsDeps } from './step-commands.ts';
import { StepNodes } from './step-nodes.ts';
import { StepSnapshots } from './step-snapshots.ts';
import { listCommandBlocks } from '../tasks.ts';

export interface SessionDeps extends StepCommandsDeps {
  /** Stores the learner's progress. */
  readonly saveProgress: (progress: WalkthroughProgress) => Promise<void>;
}

export interface SessionStart {
  readonly name: string;
  readonly lab: string;
  /** Null if the lab has no network at present. */
  readonly labId: string | null;
  readonly walkthrough: Walkthrough;
  readonly shipped: boolean;
  /**
   * The conditions that run a command, and that the learner has allowed to run. Null for a shipped walkthrough, whose
   * conditions need no approval.
   */
  readonly approvedConditions: readonly string[] | null;
  /** The stored progress to resume, or null to start at the first step. */
  readonly progress: WalkthroughProgress | null;
}

/**
 * One open walkthrough in one lab. It tracks the current step, stores the progress, and publishes a view to its
 * watchers.
 * A step has commands, questions and checks. A check is a condition on the lab, and is only evaluated while the view
 * has watchers. A step is *complete* while its questions are answered correctly and its checks pass, and is then stored
 * as *done*. A step can use `find` variables such as `$leader`, which must be resolved to nodes before its checks
 * start.
 * To *show* a step leaves the lab as it is. To *jump* to a step also brings the lab to the start of that step. To
 * *solve* a step is to run its commands for the learner. Jumping and solving are long *operations*. Other modules
 * implement them, and run them one at a time through {@link runOperation}.
 */
export class WalkthroughSession {
  /** Ties the session to its lab, and follows the labs that the session deploys in its place. */
  readonly binding: LabBinding;
  /** The client for all work on the lab. It refuses any other lab of that name. */
  readonly client: SessionDeps['client'];
  /** Resolves the `find` variables. It holds the walkthrough both as in its file, and with their nodes filled in. */
  readonly nodes: StepNodes;
  readonly commands: StepCommands;
  readonly shell: LabShell;
  readonly snapshots: StepSnapshots;
  readonly #watchers = new Set<(view: WalkthroughView) => void>();
  readonly #doneStepIds: Set<string>;
  readonly #answers: QuestionAnswers;
  readonly #checks: StepChecks;
  readonly #operations = new SessionWork(() => this.#notify());
  #problems: readonly ValidationProblem[] = [];
  #stepIndex: number;
  /** The index of the step that the last jump went to. The lab has the changes of all steps before it. */
  #lastJumpTarget: number;
  #hasEnded = false;
  /** Cancels the background lookup of `find` variables. */
  #nodeLookup: AbortController | null = null;

  constructor(
    private readonly deps: SessionDeps,
    private readonly start: SessionStart,
  ) {
    const { progress, walkthrough, lab } = start;
    this.binding = new LabBinding(lab, start.labId);
    const boundDeps = bindServices(deps, this.binding, () => this.#saveProgress());
    const { client } = boundDeps;
    this.client = client;
    // Resume the stored progress, whose keys are explained at `#saveProgress`.
    this.nodes = new StepNodes({ client, lab }, walkthrough, progress?.found);
    const getPosition = () => ({ steps: this.walkthrough.steps, stepIndex: this.#stepIndex });
    this.commands = new StepCommands(lab, boundDeps, getPosition, () => this.#onCommandChanged());
    this.shell = this.commands.shell;
    this.snapshots = new StepSnapshots({ client, shell: this.shell }, () => this.walkthrough);
    this.#doneStepIds = new Set(progress?.done);
    this.#lastJumpTarget = progress?.reached ?? 0;
    this.#answers = new QuestionAnswers(progress?.answers);
    const needsNoApproval = start.approvedConditions === null;
    const mayRun = (condition: string) => needsNoApproval || start.approvedConditions.includes(condition);
    this.#checks = new StepChecks({ client, commands: this.commands, isCommandAllowed: mayRun }, () =>
      this.#onCheckChanged(),
    );
    this.#stepIndex = findStepIndex(walkthrough, progress?.step, progress?.at ?? 0);
  }

  get name(): string {
    return this.start.name;
  }

  get lab(): string {
    return this.start.lab;
  }

  get stepIndex(): number {
    return this.#stepIndex;
  }

  /** The walkthrough with the nodes of the resolved `find` variables filled in. */
  get walkthrough(): Walkthrough {
    return this.nodes.walkthrough;
  }

  get step(): WalkthroughStep {
    const step = this.walkthrough.steps[this.#stepIndex];
    if (step === undefined) throw new LabError('internal', `There is no step ${this.#stepIndex}.`);
    return step;
  }

  /** Calls `onView` with the current view, and again after each change. Returns a function that unsubscribes. */
  watch(onView: (view: WalkthroughView) => void): () => void {
    this.#watchers.add(onView);
    const isFirstWatcher = this.#watchers.size === 1;
    if (isFirstWatcher) {
      this.#startChecks();
      void this.snapshots.refresh().then(
        () => this.#notify(),
        // Ignore the error: without an engine there are no snapshots to offer, and the rest of the screen reports the
        // missing engine.
        () => undefined,
      );
    }
    onView(this.view());
    return () => {
      this.#watchers.delete(onView);
      if (this.#watchers.size === 0) this.#stopChecks();
    };
  }

  view(): WalkthroughView {
    const { name, lab, shipped } = this.start;
    const { step, commands, walkthrough } = this;
    const nextNodeCommand = commands.current.find(
      (command) => command.node !== null && !commands.states.isDone(command),
    );
    return {
      lab,
      name,
      shipped,
      title: walkthrough.title,
      at: this.#stepIndex,
      step,
      steps: this.#listStepProgress(),
      nextCommandNode: nextNodeCommand?.node ?? null,
      checks: this.#checks.views,
      commands: Object.fromEntries(commands.current.map((command) => [command.id, commands.view(command)])),
      answers: this.#answers.listForStep(step),
      complete: this.#isStepComplete(),
      missedStepIndices: walkthrough.steps.flatMap((listedStep, index) =>
        this.#isMissed(listedStep, index) ? [index] : [],
      ),
      isResolvingNodes: this.nodes.hasUnresolvedVariables(this.#stepIndex),
      end: this.#hasEnded ? { learned: walkthrough.learned ?? [], next: findNextInCourse(name) } : null,
      work: this.#operations.current,
      error: this.#operations.error,
      ...(this.#operations.hasDeployFailed && { hasDeployFailed: true }),
      problems: this.#problems,
    };
  }

  get isOperationRunning(): boolean {
    return this.#operations.current !== null;
  }

  get #isJumping(): boolean {
    return this.#operations.current?.kind === 'jump';
  }

  /** Whether the view has watchers. */
  get isShownInApp(): boolean {
    return this.#watchers.size > 0;
  }

  /** Shows another step, without changing the lab. @throws LabError 'input/invalid' if there is no such step */
  showStep(index: number): void {
    if (this.walkthrough.steps[index] === undefined)
      throw new LabError('input/invalid', `There is no step ${index + 1}.`, { field: 'step' });
    this.#switchTo(index, { hasEnded: false });
  }

  /** Shows the final page of the walkthrough. */
  finish(): void {
    this.#switchTo(this.#stepIndex, { hasEnded: true });
  }

  /** Moves to a step or to the final page. The step that the learner leaves counts as done if it is complete. */
  #switchTo(index: number, { hasEnded }: { readonly hasEnded: boolean }): void {
    const leavesStep = hasEnded || index !== this.#stepIndex;
    if (leavesStep && this.#isStepComplete()) this.#doneStepIds.add(this.step.id);
    // The last act of a jump is to show its target. It has reset the lab, so earlier results of checks are void.
    if (this.#isJumping) {
      this.#checks.forgetResults();
      this.#lastJumpTarget = index;
    }
    this.#stepIndex = index;
    this.#hasEnded = hasEnded;
    this.#operations.clearError();
    this.#saveProgress();
    this.#startChecks();
    this.#notify();
  }

  /**
   * Resolves when the current step's `find` variables, such as `$leader`, have been resolved to nodes.
   * @throws LabError 'step/timeout', 'cancelled'
   */
  async waitUntilReady(signal: AbortSignal): Promise<void> {
    if (!this.nodes.hasUnresolvedVariables(this.#stepIndex)) return;
    await this.nodes.resolve(this.#stepIndex, signal);
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    this.#saveProgress();
    this.#startChecks();
    this.#notify();
  }

  answer(question: string, choice: number): void {
    this.#answers.choose(this.step, question, choice);
    this.#saveProgress();
    this.#notify();
  }

  /**
   * Runs a long operation on the lab, and shows its progress in the view.
   * @throws LabError 'lab/busy' if another one is running
   */
  async runOperation(kind: WalkthroughWork['kind'], operation: SessionOperation): Promise<void> {
    this.#nodeLookup?.abort();
    try {
      await this.#operations.run(kind, operation);
    } finally {
      // Resume the lookup of `find` variables, which does not run during an operation.
      if (this.nodes.hasUnresolvedVariables(this.#stepIndex) && this.#operations.error === null) this.#startChecks();
    }
  }

  stopSolving(): void {
    this.#operations.stop();
  }

  /**
   * Switches to the new version of the walkthrough after its file has changed.
   * @param walkthrough null if the file has validation errors. The session then keeps the old version.
   */
  replaceWalkthrough(walkthrough: Walkthrough | null, problems: readonly ValidationProblem[]): void {
    this.#problems = problems;
    if (walkthrough !== null && JSON.stringify(walkthrough) !== JSON.stringify(this.nodes.unresolvedWalkthrough)) {
      this.#stepIndex = findStepIndex(walkthrough, this.step.id, this.#stepIndex);
      this.nodes.unresolvedWalkthrough = walkthrough;
      this.#startChecks();
    }
    this.#notify();
  }

  close(): void {
    this.#watchers.clear();
    this.#operations.stop();
    this.commands.close();
    this.#stopChecks();
  }

  /**
   * Starts evaluating the checks of the current step, instead of those of the previous one. If the step has unresolved
   * `find` variables, it resolves them first.
   */
  #startChecks(): void {
    this.#stopChecks();
    if (!this.isShownInApp || this.#hasEnded) return;
    if (this.nodes.hasUnresolvedVariables(this.#stepIndex)) this.#startNodeLookup();
    else this.#checks.start(this.step);
  }

  /**
   * Handles a change of a command's state. Once the step is complete and all its commands are done, the error of a
   * failed attempt to solve it is cleared.
   */
  #onCommandChanged(): void {
    const { current, states } = this.commands;
    if (this.#isStepComplete() && current.every((command) => states.isDone(command)))
      this.#operations.clearError('solve');
    this.#notify();
  }

  /** Handles a change of a check's state. A complete step is stored as done, and a failure to solve it is cleared. */
  #onCheckChanged(): void {
    if (this.#isStepComplete()) this.#operations.clearError('solve');
    if (this.#isStepComplete() && !this.#doneStepIds.has(this.step.id)) {
      this.#doneStepIds.add(this.step.id);
      this.#saveProgress();
    }
    this.#notify();
  }

  /**
   * Resolves the step's `find` variables in the background. It does nothing during an operation, which could change the
   * result, e.g. by electing another leader.
   */
  #startNodeLookup(): void {
    if (this.isOperationRunning) return;
    this.#nodeLookup = new AbortController();
    const { signal } = this.#nodeLookup;
    this.waitUntilReady(signal).catch((thrown: unknown) => {
      if (!signal.aborted) this.#operations.showError(toWireError(thrown));
    });
  }

  #stopChecks(): void {
    this.#nodeLookup?.abort();
    this.#checks.stop();
  }

  #isStepComplete(): boolean {
    // No step is complete during a jump, which takes the lab through states that can satisfy a check by accident, e.g.
    // one without a majority.
    if (this.#isJumping) return false;
    return (
      this.#answers.hasAllRightAnswers(this.step) &&
      !this.nodes.hasUnresolvedVariables(this.#stepIndex) &&
      this.#checks.areDone(this.step)
    );
  }

  /**
   * Whether the lab lacks the changes of an earlier step: the step has commands, the learner has skipped it, and no
   * jump has replayed it.
   */
  #isMissed({ id, blocks }: WalkthroughStep, index: number): boolean {
    return (
      index >= this.#lastJumpTarget &&
      index < this.#stepIndex &&
      !this.#doneStepIds.has(id) &&
      listCommandBlocks(blocks).length > 0
    );
  }

  #listStepProgress(): readonly StepProgress[] {
    // A jump deploys a new lab if there is no snapshot to start from, or if it replays a step that does.
    let jumpDeploysLab = true;
    return this.walkthrough.steps.map((step, index) => {
      const { id, title } = step;
      const isPast = index < this.#stepIndex || this.#hasEnded;
      const unfinishedState = isPast ? 'skipped' : 'todo';
      const state = this.#doneStepIds.has(id) ? 'done' : unfinishedState;
      const hasSnapshot = this.snapshots.canRestore(index);
      jumpDeploysLab &&= !hasSnapshot;
      const progress: StepProgress = { id, title, state, hasSnapshot, ...(jumpDeploysLab && { jumpDeploysLab }) };
      jumpDeploysLab ||= listReplacementLabs(step).length > 0;
      return progress;
    });
  }

  /**
   * Stores the progress in the background. `found` has the nodes of the `find` variables, `step` and `at` the current
   * step's ID and index, `reached` the target of the last jump, and `confirmed` the approved conditions.
   */
  #saveProgress(): void {
    const progress = {
      // A finished walkthrough is detached from its lab, so that the next start gets a new lab.
      lab: this.#hasEnded ? null : this.start.lab,
      ...(this.binding.id !== null && { labId: this.binding.id }),
      found: this.nodes.resolvedNodes,
      step: this.step.id,
      at: this.#stepIndex,
      ...(this.#lastJumpTarget === 0 ? {} : { reached: this.#lastJumpTarget }),
      done: [...this.#doneStepIds],
      answers: this.#answers.all,
      ...(this.start.approvedConditions === null ? {} : { confirmed: [...this.start.approvedConditions] }),
    };
    this.deps.saveProgress(progress).catch((thrown: unknown) => {
      this.#operations.showError({
        code: 'internal',
        message: `Your progress could not be saved: ${toWireError(thrown).message}`,
      });
    });
  }

  #notify(): void {
    if (this.#watchers.size === 0) return;
    const view = this.view();
    for (const watcher of [...this.#watchers]) watcher(view);
  }
}

/**
 * Returns the index of the step with this ID. If that step is gone, returns the nearest valid index to `previousIndex`.
 */
function findStepIndex({ steps }: Walkthrough, id: string | undefined, previousIndex: number): number {
  const index = steps.findIndex((step) => step.id === id);
  return index === -1 ? Math.max(0, Math.min(previousIndex, steps.length - 1)) : index;
}
