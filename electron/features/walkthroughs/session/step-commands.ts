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
 * Tracks the commands of a walkthrough in its lab, whether the learner types them or Quorate runs them. A command with
 * `save=NAME` stores its output as a *saved value*, which later commands use as `$NAME`.
 */
export class StepCommands {
  readonly shell: LabShell;
  readonly states: CommandStates;
  readonly #typedCommandWatch: TerminalWatch;
  readonly #unwatchTerminals: () => void;

  /** Watches the lab's terminals until `close` is called, even while no page shows the walkthrough. */
  constructor(
    private readonly lab: string,
    private readonly deps: StepCommandsDeps,
    private readonly getPosition: () => StepPosition,
    onChange: () => void,
  ) {
    this.shell = new LabShell(lab, deps, () => void this.shareVariables());
    this.states = new CommandStates(onChange);
    // A typed command is only recognised once its saved values are known. Without them, it would fail for the wrong
    // reason, or succeed without doing anything.
    this.#typedCommandWatch = new TerminalWatch(this.shell, this.states, () =>
      this.current.filter((command) => !this.#hasUnknownValues(command)),
    );
    this.#unwatchTerminals = deps.terminals.watch(lab, (typedCommand) =>
      this.#typedCommandWatch.onCommandStarted(typedCommand),
    );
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

  /** @throws LabError 'input/invalid' if the command uses a saved value that is not known yet */
  assertValuesKnown(command: CommandBlock): void {
    const value = this.#listSavedValues(command).find(({ maskedValue }) => maskedValue === null);
    if (value === undefined) return;
    throw new LabError('input/invalid', `The value of $${value.name} is not known yet.`, {
      field: 'command',
      fix: `First run the command in step ${value.step + 1} that prints it, or restart this step.`,
    });
  }

  /**
   * Waits for an idle terminal on the node, in which the learner can see a command run. Returns null if there is none.
   */
  async waitForTerminal(node: string, signal: AbortSignal): Promise<IdleShell | null> {
    const terminal = await this.deps.terminals.waitForIdleShell(this.lab, node, signal);
    // Terminals are found by the lab's name. The session's engine refuses to list another lab of that name.
    if (terminal !== null) await this.deps.engine.list(this.lab);
    return terminal;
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
    const isInTerminal = terminal !== null;
    const markStopped = this.states.markRunning(command);
    try {
      if (isInTerminal) await this.shareVariables();
      const result = await this.shell.run(command, signal, options);
      this.states.recordResult(command, result, isInTerminal);
      return result;
    } catch (thrown) {
      const { code, message: why } = toWireError(thrown);
      const result = { commandLine: command.text, succeeded: false, exitCode: null, output: '', failureReason: why };
      // The command did not run, so this counts as a failure even if it is expected to fail.
      const commandExpectedToSucceed = { ...command, fails: false };
      if (code !== 'cancelled') this.states.recordResult(commandExpectedToSucceed, result, /* isInTerminal */ false);
      throw thrown;
    } finally {
      markStopped();
    }
  }

  /**
   * Forgets the outcomes of the commands of this step and later ones, because the lab has been restored to the state
   * before them.
   */
  forgetFrom(stepIndex: number): void {
    const laterSteps = this.getPosition().steps.slice(stepIndex);
    this.states.forget(laterSteps.flatMap(({ blocks }) => listCommandBlocks(blocks)));
    this.#typedCommandWatch.clear();
  }

  close(): void {
    this.#unwatchTerminals();
  }

  #hasUnknownValues(command: CommandBlock): boolean {
    return this.#listSavedValues(command).some(({ maskedValue }) => maskedValue === null);
  }

  /** Lists the saved values that a command uses, each with the latest step up to the current one that saves it. */
  #listSavedValues({ text }: CommandBlock): readonly SavedValue[] {
    const { steps, stepIndex } = this.getPosition();
    const { savedValues } = this.shell;
    return [...listShellVariables(text)].flatMap((name) => {
      const savesValue = ({ blocks }: WalkthroughStep) => listCommandBlocks(blocks).some(({ save }) => save === name);
      const savingStepIndex = steps.map(savesValue).lastIndexOf(true, stepIndex);
      if (savingStepIndex === -1) return [];
      const value = savedValues.get(name);
      return [{ name, step: savingStepIndex, maskedValue: value === undefined ? null : this.shell.maskSecrets(value) }];
    });
  }
}
