import { LabError, toWireError, type WireError } from '../../shared/errors.ts';
import type { CheckView, StepProgress, WalkthroughView, WalkthroughWork } from '../../shared/walkthrough-view.ts';
import type { CommandBlock, Problem, Walkthrough, WalkthroughStep } from '../../shared/walkthrough.ts';
import type { Progress } from './kept-progress.ts';
import type { LabShell } from './lab-shell.ts';
import { LiveChecks } from './live-checks.ts';
import { PassedChecks } from './passed-checks.ts';
import { nextInCourse } from './shipped.ts';
import { StepCommands, type StepCommandsDeps } from './step-commands.ts';
import { StepNodes } from './step-nodes.ts';
import { StepSnapshots } from './step-snapshots.ts';
import { checksOf, questionsOf, tasksOf } from './tasks.ts';

export interface SessionDeps extends StepCommandsDeps {
  /** Stores how far the user is. */
  readonly keep: (progress: Progress) => Promise<void>;
}

export interface SessionStart {
  readonly name: string;
  readonly lab: string;
  readonly walkthrough: Walkthrough;
  readonly shipped: boolean;
  /** The conditions whose commands the user has confirmed. Null if none has to be confirmed, because the file is part of Quorate. */
  readonly confirmed: readonly string[] | null;
  /** Null for a start from the first step. */
  readonly progress: Progress | null;
}

/** Says what is being done. */
type Say = (message: string, runId?: string, terminal?: WalkthroughWork['terminal']) => void;

/** A walkthrough in a lab. Its checks run while it has watchers. */
export class Session {
  readonly nodes: StepNodes;
  readonly commands: StepCommands;
  readonly shell: LabShell;
  readonly snapshots: StepSnapshots;
  readonly #watchers = new Set<(view: WalkthroughView) => void>();
  readonly #done: Set<string>;
  readonly #answers: Map<string, readonly number[]>;
  readonly #passed = new PassedChecks();
  #problems: readonly Problem[] = [];
  #at: number;
  #hasEnded = false;
  #checks: LiveChecks | null = null;
  #finding: AbortController | null = null;
  #views: Readonly<Record<string, CheckView>> = {};
  #work: WalkthroughWork | null = null;
  #error: WireError | null = null;

  constructor(
    private readonly deps: SessionDeps,
    private readonly start: SessionStart,
  ) {
    const { progress, walkthrough, lab } = start;
    const { client } = deps;
    this.nodes = new StepNodes({ client, lab }, walkthrough, progress?.found);
    const place = () => ({ steps: this.walkthrough.steps, at: this.#at });
    this.commands = new StepCommands(lab, deps, place, () => this.#tell());
    this.shell = this.commands.shell;
    this.snapshots = new StepSnapshots({ client, shell: this.shell }, () => this.walkthrough);
    this.#done = new Set(progress?.done);
    this.#answers = new Map(Object.entries(progress?.answers ?? {}));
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
      this.#observe();
      void this.snapshots.refresh().then(
        () => this.#tell(),
        // Without an engine there are no snapshots to offer. Every other part says that it is missing.
        () => undefined,
      );
    }
    onView(this.view());
    return () => {
      this.#watchers.delete(onView);
      if (this.#watchers.size === 0) this.#rest();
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
      checks: this.#views,
      commands: Object.fromEntries(commands.current.map((command) => [command.id, commands.view(command)])),
      answers: Object.fromEntries(questionsOf(step.blocks).map(({ id }) => [id, this.#answers.get(id) ?? []])),
      complete: this.#isComplete(),
      waiting: this.nodes.lacks(this.#at),
      end: this.#hasEnded ? { learned: walkthrough.learned ?? [], next: nextInCourse(name) } : null,
      work: this.#work,
      error: this.#error,
      problems: this.#problems,
    };
  }

  get isWorking(): boolean {
    return this.#work !== null;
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
    if (this.#work?.kind === 'jump') this.#passed.clear();
    this.#at = index;
    this.#hasEnded = hasEnded;
    this.#error = null;
    this.#keep();
    this.#observe();
    this.#tell();
  }

  /** Resolves when the nodes that the current step names are known. @throws LabError 'step/timeout', 'cancelled' */
  async ready(signal: AbortSignal): Promise<void> {
    if (!this.nodes.lacks(this.#at)) return;
    await this.nodes.find(this.#at, signal);
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    this.#keep();
    this.#observe();
    this.#tell();
  }

  answer(question: string, choice: number): void {
    const found = questionsOf(this.step.blocks).find(({ id }) => id === question);
    if (found?.choices[choice] === undefined)
      throw new LabError('input/unknown', 'There is no such answer in this step.', { field: 'choice' });
    this.#answers.set(question, [...new Set([...(this.#answers.get(question) ?? []), choice])]);
    this.#keep();
    this.#tell();
  }

  /** A command of the current step. @throws LabError 'input/unknown' */
  command(id: string): CommandBlock {
    const found = this.commands.current.find((command) => command.id === id);
    if (found !== undefined) return found;
    throw new LabError('input/unknown', 'There is no such command in this step.', { field: 'command' });
  }

  /** Does something with the lab, one thing at a time, and shows what. @throws LabError 'lab/busy' */
  async work(kind: WalkthroughWork['kind'], act: (say: Say) => Promise<void>): Promise<void> {
    if (this.#work !== null) throw new LabError('lab/busy', `The walkthrough is busy: ${this.#work.message}.`);
    const say: Say = (message, runId, terminal) => {
      this.#work = { kind, message, runId: runId ?? null, ...(terminal === undefined ? {} : { terminal }) };
      this.#tell();
    };
    this.#error = null;
    this.#finding?.abort();
    say('');
    try {
      await act(say);
    } catch (thrown) {
      const error = toWireError(thrown);
      if (error.code !== 'cancelled') this.#error = error;
      throw thrown;
    } finally {
      this.#work = null;
      if (this.nodes.lacks(this.#at) && this.#error === null) this.#observe();
      this.#tell();
    }
  }

  /** Called when the file has changed. @param walkthrough null if it has mistakes now */
  replace(walkthrough: Walkthrough | null, problems: readonly Problem[]): void {
    this.#problems = problems;
    if (walkthrough !== null && JSON.stringify(walkthrough) !== JSON.stringify(this.nodes.written)) {
      this.#at = indexIn(walkthrough, this.step.id, this.#at);
      this.nodes.written = walkthrough;
      this.#observe();
    }
    this.#tell();
  }

  close(): void {
    this.#watchers.clear();
    this.commands.close();
    this.#rest();
  }

  /** Begins to ask the checks of the current step, instead of those of the previous one. */
  #observe(): void {
    this.#rest();
    if (!this.isWatched || this.#hasEnded) return;
    if (this.nodes.lacks(this.#at)) return this.#find();
    const { client } = this.deps;
    const onChange = (views: Readonly<Record<string, CheckView>>) => {
      const hasBegun = (command: CommandBlock) => this.commands.states.of(command).state !== 'todo';
      this.#views = this.#passed.keep(tasksOf(this.step.blocks), views, hasBegun);
      if (this.#isComplete() && !this.#done.has(this.step.id)) {
        this.#done.add(this.step.id);
        this.#keep();
      }
      this.#tell();
    };
    const checks = checksOf(this.step.blocks);
    if (checks.length === 0) return;
    const mayRun = (condition: string) => this.start.confirmed?.includes(condition) !== false;
    this.#checks = new LiveChecks({ shell: this.shell, client, checks, mayRun, onChange });
    this.#views = this.#checks.views;
  }

  /** Nodes are not looked up while the lab is deployed or restored: others would have their parts afterwards. */
  #find(): void {
    if (this.#work !== null) return;
    const { signal } = (this.#finding = new AbortController());
    this.ready(signal).catch((thrown: unknown) => {
      if (signal.aborted) return;
      this.#error = toWireError(thrown);
      this.#tell();
    });
  }

  #rest(): void {
    this.#finding?.abort();
    this.#checks?.close();
    this.#checks = null;
    this.#views = {};
  }

  #isComplete(): boolean {
    const { step } = this;
    const isAnswered = questionsOf(step.blocks).every(({ id, choices }) =>
      choices.every(({ right }, index) => !right || this.#answers.get(id)?.includes(index) === true),
    );
    return (
      isAnswered &&
      !this.nodes.lacks(this.#at) &&
      checksOf(step.blocks).every(({ id }) => this.#views[id]?.state === 'done')
    );
  }

  #progressOf({ id, title }: WalkthroughStep, index: number): StepProgress {
    const isPast = index < this.#at || this.#hasEnded;
    const state = this.#done.has(id) ? 'done' : isPast ? 'skipped' : 'todo';
    return { id, title, state, saved: this.snapshots.has(index) };
  }

  #keep(): void {
    const progress = {
      // After the end, the next start gets a lab of its own.
      lab: this.#hasEnded ? null : this.start.lab,
      found: this.nodes.found,
      step: this.step.id,
      at: this.#at,
      done: [...this.#done],
      answers: Object.fromEntries([...this.#answers].map(([id, choices]) => [id, [...choices]])),
      ...(this.start.confirmed === null ? {} : { confirmed: [...this.start.confirmed] }),
    };
    this.deps.keep(progress).catch((thrown: unknown) => {
      this.#error = { code: 'internal', message: `Your progress could not be saved: ${toWireError(thrown).message}` };
      this.#tell();
    });
  }

  #tell(): void {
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
