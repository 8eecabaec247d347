import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { StepProgress, WalkthroughView, WalkthroughWork } from '../../../../shared/walkthrough/view.ts';
import type { Problem, Walkthrough, WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import { Answers } from './answers.ts';
import type { Progress } from '../storage/progress-store.ts';
import type { LabShell } from './lab-shell.ts';
import { SessionWork, type Act } from './session-work.ts';
import { nextInCourse } from '../storage/shipped.ts';
import { StepChecks } from './step-checks.ts';
import { StepCommands, type StepCommandsDeps } from './step-commands.ts';
import { StepNodes } from './step-nodes.ts';
import { StepSnapshots } from './step-snapshots.ts';
import { commandsOf } from '../tasks.ts';

export interface SessionDeps extends StepCommandsDeps {
  /** Stores how far the user is. */
  readonly keep: (progress: Progress) => Promise<void>;
}

export interface SessionStart {
  readonly name: string;
  readonly lab: string;
  readonly walkthrough: Walkthrough;
  readonly shipped: boolean;
  /**
   * The conditions whose commands the user has confirmed. Null if none has to be confirmed, because the file is part of
   * Quorate.
   */
  readonly confirmed: readonly string[] | null;
  /** Null for a start from the first step. */
  readonly progress: Progress | null;
}

/** A walkthrough in a lab. Its checks run while it has watchers. */
export class Session {
  readonly nodes: StepNodes;
  readonly commands: StepCommands;
  readonly shell: LabShell;
  readonly snapshots: StepSnapshots;
  readonly #watchers = new Set<(view: WalkthroughView) => void>();
  readonly #done: Set<string>;
  readonly #answers: Answers;
  readonly #checks: StepChecks;
  readonly #work = new SessionWork(() => this.#notify());
  #problems: readonly Problem[] = [];
  #at: number;
  /** The target of the last jump. The lab has the changes of all steps before it. */
  #reached: number;
  #hasEnded = false;
  #finding: AbortController | null = null;

  constructor(
    private readonly deps: SessionDeps,
    private readonly start: SessionStart,
  ) {
    const { progress, walkthrough, lab } = start;
    const { client } = deps;
    this.nodes = new StepNodes({ client, lab }, walkthrough, progress?.found);
    const place = () => ({ steps: this.walkthrough.steps, at: this.#at });
    this.commands = new StepCommands(lab, deps, place, () => this.#onCommand());
    this.shell = this.commands.shell;
    this.snapshots = new StepSnapshots({ client, shell: this.shell }, () => this.walkthrough);
    this.#done = new Set(progress?.done);
    this.#reached = progress?.reached ?? 0;
    this.#answers = new Answers(progress?.answers);
    const mayRun = (condition: string) => start.confirmed?.includes(condition) !== false;
    this.#checks = new StepChecks({ client, commands: this.commands, mayRun }, () => this.#onCheck());
    this.#at = indexIn(walkthrough, progress?.step, progress?.at ?? 0);
  }

  get name(): string {
    return this.start.name;
  }

  get lab(): string {
    return this.start.lab;
  }

  get at(): number {
    return this.#at;
  }

  get walkthrough(): Walkthrough {
    return this.nodes.walkthrough;
  }

  get step(): WalkthroughStep {
    const step = this.walkthrough.steps[this.#at];
    if (step === undefined) throw new LabError('internal', `There is no step ${this.#at}.`);
    return step;
  }

  /** Calls back with the current view, then each new one. Returns a function that stops this. */
  watch(onView: (view: WalkthroughView) => void): () => void {
    this.#watchers.add(onView);
    if (this.#watchers.size === 1) {
      this.#startChecks();
      void this.snapshots.refresh().then(
        () => this.#notify(),
        // Without an engine there are no snapshots to offer. Every other part says that it is missing.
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
    return {
      lab,
      name,
      shipped,
      title: walkthrough.title,
      at: this.#at,
      step,
      steps: walkthrough.steps.map((one, index) => this.#progressOf(one, index)),
      firstNode: commands.current.find((one) => one.node !== null && !commands.states.isDone(one))?.node ?? null,
      checks: this.#checks.views,
      commands: Object.fromEntries(commands.current.map((command) => [command.id, commands.view(command)])),
      answers: this.#answers.of(step),
      complete: this.#isComplete(),
      missed: walkthrough.steps.flatMap((one, index) => (this.#isMissed(one, index) ? [index] : [])),
      waiting: this.nodes.lacks(this.#at),
      end: this.#hasEnded ? { learned: walkthrough.learned ?? [], next: nextInCourse(name) } : null,
      work: this.#work.current,
      error: this.#work.error,
      problems: this.#problems,
    };
  }

  get isWorking(): boolean {
    return this.#work.current !== null;
  }

  get isWatched(): boolean {
    return this.#watchers.size > 0;
  }

  /** Shows another step. @throws LabError 'input/invalid' if there is no such step */
  show(index: number): void {
    if (this.walkthrough.steps[index] === undefined)
      throw new LabError('input/invalid', `There is no step ${index + 1}.`, { field: 'step' });
    this.#turnTo(index, false);
  }

  /** Shows the end. */
  finish(): void {
    this.#turnTo(this.#at, true);
  }

  #turnTo(index: number, hasEnded: boolean): void {
    const isLeft = hasEnded || index !== this.#at;
    if (isLeft && this.#isComplete()) this.#done.add(this.step.id);
    if (this.#work.current?.kind === 'jump') {
      this.#checks.forget();
      this.#reached = index;
    }
    this.#at = index;
    this.#hasEnded = hasEnded;
    this.#work.forgetError();
    this.#saveProgress();
    this.#startChecks();
    this.#notify();
  }

  /** Resolves when the nodes that the current step names are known. @throws LabError 'step/timeout', 'cancelled' */
  async ready(signal: AbortSignal): Promise<void> {
    if (!this.nodes.lacks(this.#at)) return;
    await this.nodes.find(this.#at, signal);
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

  /** Does something with the lab, one thing at a time, and shows what. @throws LabError 'lab/busy' */
  async work(kind: WalkthroughWork['kind'], act: Act): Promise<void> {
    this.#finding?.abort();
    try {
      await this.#work.run(kind, act);
    } finally {
      if (this.nodes.lacks(this.#at) && this.#work.error === null) this.#startChecks();
    }
  }

  stopSolving(): void {
    this.#work.stop();
  }

  /** Called when the file has changed. @param walkthrough null if it has mistakes now */
  replace(walkthrough: Walkthrough | null, problems: readonly Problem[]): void {
    this.#problems = problems;
    if (walkthrough !== null && JSON.stringify(walkthrough) !== JSON.stringify(this.nodes.written)) {
      this.#at = indexIn(walkthrough, this.step.id, this.#at);
      this.nodes.written = walkthrough;
      this.#startChecks();
    }
    this.#notify();
  }

  close(): void {
    this.#watchers.clear();
    this.#work.stop();
    this.commands.close();
    this.#stopChecks();
  }

  /** Begins to ask the checks of the current step, instead of those of the previous one. */
  #startChecks(): void {
    this.#stopChecks();
    if (!this.isWatched || this.#hasEnded) return;
    if (this.nodes.lacks(this.#at)) this.#findNodes();
    else this.#checks.ask(this.step);
  }

  #onCommand(): void {
    const { current, states } = this.commands;
    if (this.#isComplete() && current.every((command) => states.isDone(command))) this.#work.forgetError('solve');
    this.#notify();
  }

  #onCheck(): void {
    if (this.#isComplete()) this.#work.forgetError('solve');
    if (this.#isComplete() && !this.#done.has(this.step.id)) {
      this.#done.add(this.step.id);
      this.#saveProgress();
    }
    this.#notify();
  }

  /** Nodes are not looked up while the lab is deployed or restored: others would have their parts afterwards. */
  #findNodes(): void {
    if (this.isWorking) return;
    const { signal } = (this.#finding = new AbortController());
    this.ready(signal).catch((thrown: unknown) => {
      if (!signal.aborted) this.#work.fail(toWireError(thrown));
    });
  }

  #stopChecks(): void {
    this.#finding?.abort();
    this.#checks.stop();
  }

  #isComplete(): boolean {
    // A jump takes the lab through states that can fulfil a check, e.g. one without a majority.
    if (this.#work.current?.kind === 'jump') return false;
    return this.#answers.areRight(this.step) && !this.nodes.lacks(this.#at) && this.#checks.areDone(this.step);
  }

  #isMissed({ id, blocks }: WalkthroughStep, index: number): boolean {
    return index >= this.#reached && index < this.#at && !this.#done.has(id) && commandsOf(blocks).length > 0;
  }

  #progressOf({ id, title }: WalkthroughStep, index: number): StepProgress {
    const isPast = index < this.#at || this.#hasEnded;
    const state = this.#done.has(id) ? 'done' : isPast ? 'skipped' : 'todo';
    return { id, title, state, saved: this.snapshots.has(index) };
  }

  #saveProgress(): void {
    const progress = {
      // After the end, the next start gets a lab of its own.
      lab: this.#hasEnded ? null : this.start.lab,
      found: this.nodes.found,
      step: this.step.id,
      at: this.#at,
      ...(this.#reached === 0 ? {} : { reached: this.#reached }),
      done: [...this.#done],
      answers: this.#answers.all,
      ...(this.start.confirmed === null ? {} : { confirmed: [...this.start.confirmed] }),
    };
    this.deps.keep(progress).catch((thrown: unknown) => {
      this.#work.fail({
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

/** The index of a step. If it is gone, that of the step in its place. */
function indexIn({ steps }: Walkthrough, id: string | undefined, before: number): number {
  const index = steps.findIndex((step) => step.id === id);
  return index === -1 ? Math.max(0, Math.min(before, steps.length - 1)) : index;
}
