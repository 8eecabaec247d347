import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { WalkthroughCommandView, SavedValue } from '../../../../shared/walkthrough/view.ts';
import type { CommandBlock, WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import type { IdleShell, LabShells } from '../../terminals/lab-shells.ts';
import type { WalkthroughCommandResult } from './command-result.ts';
import { CommandStates } from './command-states.ts';
import { LabShell, type LabShellRunOptions } from './lab-shell.ts';
import { listCommandBlocks } from '../tasks.ts';
import { TerminalWatch } from './terminal-watch.ts';
import { listShellVariables } from '../variables.ts';

export type StepCommandsDeps = ConstructorParameters<typeof LabShell>[1] & {
  readonly terminals: Pick<LabShells, 'watch' | 'shareVariables' | 'waitForIdleShell' | 'listBusyTerminalKeys'>;
};

/** The steps of the walkthrough, and the index of the one that is shown. */
interface StepPosition {
  readonly steps: readonly WalkthroughStep[];
  readonly stepIndex: number;
}

/**
 * Tracks the commands of a walkthrough in its lab, whether the learner types them or Quorate runs them. `states` has
 * their outcomes. `shell` runs them, and holds the saved values: outputs that commands with `save=NAME` have stored for
 * later commands. `#watch` recognises the commands that the learner types.
 */
export class StepCommands {
  readonly shell: LabShell;
  readonly states: CommandStates;
  readonly #watch: TerminalWatch;
  readonly #unwatch: () => void;

  /** Watches the lab's terminals until it is closed, even while no page shows the walkthrough. */
  constructor(
    private readonly lab: string,
    private readonly deps: StepCommandsDeps,
    private readonly getPosition: () => StepPosition,
    onChange: () => void,
  ) {
    this.shell = new LabShell(lab, deps, () => void this.shareVariables());
    this.states = new CommandStates(onChange);
    // Only recognise typed commands whose saved values are known. Without those values, a command would fail for
    // another reason than its step describes, or succeed without doing anything.
    this.#watch = new TerminalWatch(this.shell, this.states, () =>
      this.current.filter((command) => !this.#hasUnknownValues(command)),
    );
    this.#unwatch = deps.terminals.watch(lab, (typed) => this.#watch.onCommandStarted(typed));
    void this.shareVariables();
  }

  /** The commands of the step that is shown. */
  get current(): readonly CommandBlock[] {
    const { steps, stepIndex } = this.getPosition();
    return listCommandBlocks(steps[stepIndex]?.blocks ?? []);
  }

  /** Returns the command with this ID in the step that is shown. @throws LabError 'input/unknown' */
  getById(id: string): CommandBlock {
    const foundCommand = this.current.find((command) => command.id === id);
    if (foundCommand !== undefined) return foundCommand;
    throw new LabError('input/unknown', 'There is no such command in this step.', { field: 'command' });
  }

  /** Sets the saved values as variables in the lab's terminals. */
  shareVariables(): Promise<void> {
    return this.deps.terminals.shareVariables(this.lab, this.shell.variables);
  }

  view(command: CommandBlock): WalkthroughCommandView {
    return {
      ...this.states.get(command),
      line: this.shell.formatForDisplay(command),
      values: this.#listSavedValues(command),
    };
  }

  /** @throws LabError 'input/invalid' if the command uses a saved output that is not known yet */
  assertValuesKnown(command: CommandBlock): void {
    const value = this.#listSavedValues(command).find(({ shown }) => shown === null);
    if (value === undefined) return;
    throw new LabError('input/invalid', `The value of $${value.name} is not known yet.`, {
      field: 'command',
      fix: `First run the command in step ${value.step + 1} that prints it, or restart this step.`,
    });
  }

  /**
   * Waits for an idle terminal on the node, in which the learner can see a command run. Returns null if there is none.
   */
  waitForTerminal(node: string, signal: AbortSignal): Promise<IdleShell | null> {
    return this.deps.terminals.waitForIdleShell(this.lab, node, signal);
  }

  /**
   * Runs a command for the learner, and records its outcome.
   * @throws LabError as {@link LabShell.run}
   */
  async run(
    command: CommandBlock,
    signal: AbortSignal,
    options: LabShellRunOptions = {},
  ): Promise<WalkthroughCommandResult> {
    const { terminal = null } = options;
    const markStopped = this.states.begin(command);
    try {
      if (terminal !== null) await this.shareVariables();
      const result = await this.shell.run(command, signal, options);
      this.states.end(command, result, terminal !== null);
      return result;
    } catch (thrown) {
      const { code, message: why } = toWireError(thrown);
      const result = { line: command.text, succeeded: false, exitCode: null, output: '', why };
      // The command did not run, so this counts as a failure even if it is expected to fail.
      if (code !== 'cancelled') this.states.end({ ...command, fails: false }, result, /* isInTerminal */ false);
      throw thrown;
    } finally {
      markStopped();
    }
  }

  /**
   * Forgets the outcomes of the commands of this step and later ones, because the lab has been restored to the state
   * before them.
   */
  forgetFrom(step: number): void {
    const later = this.getPosition().steps.slice(step);
    this.states.forget(later.flatMap(({ blocks }) => listCommandBlocks(blocks)));
    this.#watch.clear();
  }

  close(): void {
    this.#unwatch();
  }

  #hasUnknownValues(command: CommandBlock): boolean {
    return this.#listSavedValues(command).some(({ shown }) => shown === null);
  }

  /**
   * Lists the saved outputs that a command uses, each with the latest step up to the current one that saves it. `shown`
   * is the masked value, or null while it is unknown.
   */
  #listSavedValues({ text }: CommandBlock): readonly SavedValue[] {
    const { steps, stepIndex } = this.getPosition();
    const { saved } = this.shell;
    return [...listShellVariables(text)].flatMap((name) => {
      const doesStepSave = steps.map(({ blocks }) => listCommandBlocks(blocks).some(({ save }) => save === name));
      const step = doesStepSave.lastIndexOf(true, stepIndex);
      const value = saved.get(name);
      return step === -1 ? [] : [{ name, step, shown: value === undefined ? null : this.shell.mask(value) }];
    });
  }
}
