import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { CommandView, SavedValue } from '../../../../shared/walkthrough/view.ts';
import type { CommandBlock, WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import type { IdleShell, LabShells } from '../../terminals/lab-shells.ts';
import type { CommandResult } from './command-result.ts';
import { CommandStates } from './command-states.ts';
import { LabShell, type RunOptions } from './lab-shell.ts';
import { commandsOf } from '../tasks.ts';
import { TerminalWatch } from './terminal-watch.ts';
import { variablesIn } from '../variables.ts';

export type StepCommandsDeps = ConstructorParameters<typeof LabShell>[1] & {
  readonly terminals: Pick<LabShells, 'watch' | 'share' | 'idleOn' | 'busyOn'>;
};

/** Where the learner is. */
interface Progress {
  readonly steps: readonly WalkthroughStep[];
  readonly at: number;
}

/** The commands of a walkthrough in its lab, whoever runs them: how they went, and the values that they saved. */
export class StepCommands {
  readonly shell: LabShell;
  readonly states: CommandStates;
  readonly #watch: TerminalWatch;
  readonly #unwatch: () => void;

  /** Follows the terminals until it is closed, also while no page shows the walkthrough. */
  constructor(
    private readonly lab: string,
    private readonly deps: StepCommandsDeps,
    private readonly place: () => Progress,
    onChange: () => void,
  ) {
    this.shell = new LabShell(lab, deps, () => void this.shared());
    this.states = new CommandStates(onChange);
    // Without its value, a command fails for another reason than its step says, or succeeds without doing anything.
    this.#watch = new TerminalWatch(this.shell, this.states, () => this.current.filter((one) => !this.#lacks(one)));
    this.#unwatch = deps.terminals.watch(lab, (typed) => this.#watch.started(typed));
    void this.shared();
  }

  /** Those of the step that is shown. */
  get current(): readonly CommandBlock[] {
    const { steps, at } = this.place();
    return commandsOf(steps[at]?.blocks ?? []);
  }

  /** One of the step that is shown. @throws LabError 'input/unknown' */
  withId(id: string): CommandBlock {
    const found = this.current.find((command) => command.id === id);
    if (found !== undefined) return found;
    throw new LabError('input/unknown', 'There is no such command in this step.', { field: 'command' });
  }

  /** Resolves when the terminals have the saved values as variables. */
  shared(): Promise<void> {
    return this.deps.terminals.share(this.lab, this.shell.variables);
  }

  view(command: CommandBlock): CommandView {
    return { ...this.states.of(command), line: this.shell.asShown(command), values: this.#valuesOf(command) };
  }

  /** @throws LabError 'input/invalid' if a command needs an output that is not known */
  refuseLacking(command: CommandBlock): void {
    const value = this.#valuesOf(command).find(({ shown }) => shown === null);
    if (value === undefined) return;
    throw new LabError('input/invalid', `The value of $${value.name} is not known yet.`, {
      field: 'command',
      fix: `First run the command in step ${value.step + 1} that prints it, or restart this step.`,
    });
  }

  /** Waits for a terminal in which the learner can see a command run. Null if there is none. */
  terminalOn(node: string, signal: AbortSignal): Promise<IdleShell | null> {
    return this.deps.terminals.idleOn(this.lab, node, signal);
  }

  /**
   * Runs a command for the learner, and notes how it went.
   * @throws LabError as {@link LabShell.run}
   */
  async run(command: CommandBlock, signal: AbortSignal, options: RunOptions = {}): Promise<CommandResult> {
    const { terminal = null } = options;
    const stop = this.states.begin(command);
    try {
      if (terminal !== null) await this.shared();
      const result = await this.shell.run(command, signal, options);
      this.states.end(command, result, terminal !== null);
      return result;
    } catch (thrown) {
      const { code, message: why } = toWireError(thrown);
      const result = { line: command.text, succeeded: false, exitCode: null, output: '', why };
      // It did not run, so it did not fail as meant either.
      if (code !== 'cancelled') this.states.end({ ...command, fails: false }, result, false);
      throw thrown;
    } finally {
      stop();
    }
  }

  /**
   * Forgets how the commands of this step and later ones went, because the lab has returned to the time before them.
   */
  forgetFrom(step: number): void {
    const later = this.place().steps.slice(step);
    this.states.forget(later.flatMap(({ blocks }) => commandsOf(blocks)));
    this.#watch.clear();
  }

  close(): void {
    this.#unwatch();
  }

  #lacks(command: CommandBlock): boolean {
    return this.#valuesOf(command).some(({ shown }) => shown === null);
  }

  #valuesOf({ text }: CommandBlock): readonly SavedValue[] {
    const { steps, at } = this.place();
    const { saved } = this.shell;
    return [...variablesIn(text)].flatMap((name) => {
      const saves = steps.map(({ blocks }) => commandsOf(blocks).some(({ save }) => save === name));
      const step = saves.lastIndexOf(true, at);
      const value = saved.get(name);
      return step === -1 ? [] : [{ name, step, shown: value === undefined ? null : this.shell.mask(value) }];
    });
  }
}
