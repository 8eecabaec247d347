import { LabError, toWireError, type WireError } from '../../shared/errors.ts';
import type { Client } from '../../shared/rpc.ts';
import type { CheckView, StepProgress, WalkthroughView, WalkthroughWork } from '../../shared/walkthrough-view.ts';
import type { CommandBlock, Problem, QuestionBlock, Walkthrough, WalkthroughStep } from '../../shared/walkthrough.ts';
import type { Engine } from '../engines/engine.ts';
import type { Progress } from './kept-progress.ts';
import { LabShell } from './lab-shell.ts';
import { LiveChecks } from './live-checks.ts';
import { StepSnapshots } from './step-snapshots.ts';
import { checksOf, commandsOf } from './tasks.ts';
import { TerminalWatch, type TerminalTexts } from './terminal-watch.ts';
import { variablesIn } from './variables.ts';

export interface SessionDeps {
  readonly client: Pick<Client, 'call' | 'subscribe'>;
  readonly engine: Pick<Engine, 'exec' | 'list'>;
  readonly terminals: TerminalTexts;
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

/** A walkthrough in a lab. Its checks run while it has watchers. */
export class Session {
  readonly shell: LabShell;
  readonly snapshots: StepSnapshots;
  readonly #watchers = new Set<(view: WalkthroughView) => void>();
  readonly #done: Set<string>;
  readonly #answers: Map<string, readonly number[]>;
  #walkthrough: Walkthrough;
  #problems: readonly Problem[] = [];
  #at: number;
  #checks: LiveChecks | null = null;
  #views: Readonly<Record<string, CheckView>> = {};
  #terminals: TerminalWatch | null = null;
  /** Ids of commands that Quorate ran in this step. */
  #ran = new Set<string>();
  #work: WalkthroughWork | null = null;
  #error: WireError | null = null;

  constructor(
    private readonly deps: SessionDeps,
    private readonly start: SessionStart,
  ) {
    const { progress, walkthrough, lab } = start;
    this.shell = new LabShell(lab, deps);
    this.snapshots = new StepSnapshots({ client: deps.client, shell: this.shell }, () => this.#walkthrough);
    this.#walkthrough = walkthrough;
    this.#done = new Set(progress?.done);
    this.#answers = new Map(Object.entries(progress?.answers ?? {}));
    this.#at = Math.max(
      0,
      walkthrough.steps.findIndex(({ id }) => id === progress?.step),
    );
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
    return this.#walkthrough;
  }

  get step(): WalkthroughStep {
    const step = this.#walkthrough.steps[this.#at];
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
    const { step } = this;
    return {
      ...{ lab, name, shipped, title: this.#walkthrough.title, at: this.#at, step },
      steps: this.#walkthrough.steps.map((one, index) => this.#progressOf(one, index)),
      checks: this.#views,
      commands: Object.fromEntries(commandsOf(step.blocks).map((command) => [command.id, this.#commandView(command)])),
      answers: Object.fromEntries(questionsOf(step).map(({ id }) => [id, this.#answers.get(id) ?? []])),
      complete: this.#isComplete(),
      ...{ work: this.#work, error: this.#error, problems: this.#problems },
    };
  }

  get isWorking(): boolean {
    return this.#work !== null;
  }

  /** Shows another step. @throws LabError 'input/invalid' if there is no such step */
  show(index: number): void {
    if (this.#walkthrough.steps[index] === undefined)
      throw new LabError('input/invalid', `There is no step ${index + 1}.`, { field: 'step' });
    if (this.#isComplete()) this.#done.add(this.step.id);
    this.#at = index;
    this.#ran = new Set();
    this.#error = null;
    this.#keep();
    if (this.#watchers.size > 0) this.#observe();
    this.#tell();
  }

  answer(question: string, choice: number): void {
    const found = questionsOf(this.step).find(({ id }) => id === question);
    if (found?.choices[choice] === undefined)
      throw new LabError('input/unknown', 'There is no such answer in this step.', { field: 'choice' });
    this.#answers.set(question, [...new Set([...(this.#answers.get(question) ?? []), choice])]);
    this.#keep();
    this.#tell();
  }

  /** A command of the current step. @throws LabError 'input/unknown' */
  command(id: string): CommandBlock {
    const found = commandsOf(this.step.blocks).find((command) => command.id === id);
    if (found !== undefined) return found;
    throw new LabError('input/unknown', 'There is no such command in this step.', { field: 'command' });
  }

  /** Names of saved outputs that a command needs, and that are not known. */
  missing({ text }: CommandBlock): readonly string[] {
    const saving = this.#walkthrough.steps.flatMap(({ blocks }) =>
      commandsOf(blocks).flatMap(({ save }) => save ?? []),
    );
    return [...variablesIn(text)].filter((name) => saving.includes(name) && !this.shell.has(name));
  }

  /** Whether a command was typed in a terminal or run by Quorate since this step began. */
  hasRun({ id }: CommandBlock): boolean {
    return this.#ran.has(id) || this.#terminals?.typed.has(id) === true;
  }

  noteRun({ id }: CommandBlock): void {
    this.#ran.add(id);
    this.#tell();
  }

  /** Takes the latest outputs from the terminals. */
  lookAtTerminals(): void {
    this.#terminals?.look();
  }

  /** Does something with the lab, one thing at a time, and shows what. @throws LabError 'lab/busy' */
  async work(
    kind: WalkthroughWork['kind'],
    act: (say: (message: string, runId?: string) => void) => Promise<void>,
  ): Promise<void> {
    if (this.#work !== null) throw new LabError('lab/busy', `The walkthrough is busy: ${this.#work.message}.`);
    const say = (message: string, runId?: string) => {
      this.#work = { kind, message, runId: runId ?? null };
      this.#tell();
    };
    this.#error = null;
    say('');
    try {
      await act(say);
    } catch (thrown) {
      const error = toWireError(thrown);
      if (error.code !== 'cancelled') this.#error = error;
      throw thrown;
    } finally {
      this.#work = null;
      this.#tell();
    }
  }

  /** Called when the file has changed. @param walkthrough null if it has mistakes now */
  replace(walkthrough: Walkthrough | null, problems: readonly Problem[]): void {
    this.#problems = problems;
    if (walkthrough !== null && JSON.stringify(walkthrough) !== JSON.stringify(this.#walkthrough)) {
      const { id } = this.step;
      const index = walkthrough.steps.findIndex((step) => step.id === id);
      this.#walkthrough = walkthrough;
      this.#at = index === -1 ? Math.min(this.#at, walkthrough.steps.length - 1) : index;
      if (this.#watchers.size > 0) this.#observe();
    }
    this.#tell();
  }

  close(): void {
    this.#watchers.clear();
    this.#rest();
  }

  /** Begins to ask the checks of the current step, instead of those of the previous one. */
  #observe(): void {
    this.#rest();
    const { client, terminals } = this.deps;
    this.#terminals = new TerminalWatch(terminals, this.shell, this.step, () => this.#tell());
    const onChange = (views: Readonly<Record<string, CheckView>>) => {
      this.#views = views;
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

  #rest(): void {
    this.#checks?.close();
    this.#checks = null;
    for (const id of this.#terminals?.typed ?? []) this.#ran.add(id);
    this.#terminals?.close();
    this.#terminals = null;
    this.#views = {};
  }

  #isComplete(): boolean {
    const { step } = this;
    const isAnswered = questionsOf(step).every(({ id, choices }) =>
      choices.every(({ right }, index) => !right || this.#answers.get(id)?.includes(index) === true),
    );
    return isAnswered && checksOf(step.blocks).every(({ id }) => this.#views[id]?.state === 'done');
  }

  #progressOf({ id, title }: WalkthroughStep, index: number): StepProgress {
    const isPast = index < this.#at;
    const state = this.#done.has(id) ? 'done' : isPast ? 'skipped' : 'todo';
    return { id, title, state, saved: this.snapshots.has(index) };
  }

  #commandView(command: CommandBlock) {
    const line = this.shell.mask(this.shell.fill(command));
    return { line, ran: this.hasRun(command), missing: this.missing(command) };
  }

  #keep(): void {
    const progress = {
      lab: this.start.lab,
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

const questionsOf = ({ blocks }: WalkthroughStep): readonly QuestionBlock[] =>
  blocks.filter((block) => block.type === 'question');
