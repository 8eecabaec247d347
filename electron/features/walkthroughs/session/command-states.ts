import type { CommandState } from '../../../../shared/walkthrough/view.ts';
import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { hasExpectedOutcome, type WalkthroughCommandResult } from './command-result.ts';

/** The number of lines at the end of an output that the walkthrough pane shows. */
const maxShownOutputLines = 40;
/** The exit code of timeout(1) when the time is up. */
const timeoutExitCode = 124;

const initialState: CommandState = { state: 'todo', note: '', output: '' };

/**
 * Tracks the state of each command of a walkthrough (to do, running, done or failed) since its lab was last restored.
 */
export class CommandStates {
  readonly #states = new Map<string, CommandState>();
  /** The number of executions in progress, by command ID. */
  readonly #executionCounts = new Map<string, number>();

  constructor(private readonly onChange: () => void) {}

  get({ id }: CommandBlock): CommandState {
    const recordedState = this.#states.get(id) ?? initialState;
    return (this.#executionCounts.get(id) ?? 0) > 0 ? { ...initialState, state: 'running' } : recordedState;
  }

  /** Whether the command has had its expected outcome once, even if it is running again. */
  isDone({ id }: CommandBlock): boolean {
    return this.#states.get(id)?.state === 'done';
  }

  /** Marks a command as running until the returned function is called. */
  markRunning({ id }: CommandBlock): () => void {
    const addToExecutionCount = (delta: number) => {
      this.#executionCounts.set(id, (this.#executionCounts.get(id) ?? 0) + delta);
      this.onChange();
    };
    addToExecutionCount(1);
    return () => addToExecutionCount(-1);
  }

  /**
   * Records the result of an execution. A command that has had its expected outcome once stays done.
   * @param isInTerminal whether a terminal already shows the output. The walkthrough pane then only shows it after a
   *   failure
   */
  recordResult(command: CommandBlock, result: WalkthroughCommandResult, isInTerminal: boolean): void {
    const isExpected = hasExpectedOutcome(command, result);
    const isDone = isExpected || this.isDone(command);
    const showsOutput = !isInTerminal || !isDone;
    let note: string;
    if (isExpected) note = describeExpectedFailure(command, result);
    else if (isDone) note = describeFailedRepeat(command);
    else note = describeUnexpectedOutcome(command, result);
    this.#states.set(command.id, {
      state: isDone ? 'done' : 'failed',
      note,
      output: showsOutput ? result.output.split('\n').slice(-maxShownOutputLines).join('\n') : '',
    });
    this.onChange();
  }

  forget(commands: readonly CommandBlock[]): void {
    for (const { id } of commands) this.#states.delete(id);
  }
}

/** Describes an expected failure. Returns an empty string if the command is not meant to fail, or has no exit code. */
function describeExpectedFailure(
  { fails: isMeantToFail, text }: CommandBlock,
  { exitCode, output }: WalkthroughCommandResult,
): string {
  if (!isMeantToFail || exitCode === null) return '';
  const outcome = exitCode === timeoutExitCode && /\btimeout /.test(text) ? 'It timed out' : 'It failed';
  return `${outcome}, with exit code ${exitCode}${output === '' ? ' and without a message' : ''}.`;
}

const describeUnexpectedOutcome = (
  { fails: isMeantToFail }: CommandBlock,
  { succeeded, failureReason }: WalkthroughCommandResult,
): string => (isMeantToFail && succeeded ? 'It was meant to fail, but it succeeded.' : failureReason);

/** Describes an unexpected outcome of a command that an earlier execution has already completed. */
function describeFailedRepeat({ fails: isMeantToFail, save: outputVariable }: CommandBlock): string {
  const earlierExecutionNote =
    outputVariable === null
      ? 'The earlier one still counts.'
      : `\`$${outputVariable}\` keeps its value from the earlier one.`;
  return `The last run ${isMeantToFail ? 'went differently' : 'failed'}. ${earlierExecutionNote}`;
}
