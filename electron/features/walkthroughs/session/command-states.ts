import type { CommandState } from '../../../../shared/walkthrough/view.ts';
import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { hasExpectedOutcome, type WalkthroughCommandResult } from './command-result.ts';

/** The number of lines at the end of an output that the walkthrough pane shows. */
const shownLines = 40;
/** The exit code of timeout(1) when the time is up. */
const timeoutExitCode = 124;

const notRunState: CommandState = { state: 'todo', note: '', output: '' };

/**
 * Tracks the state of each command of a walkthrough (to do, running, done or failed) since its lab was last restored.
 */
export class CommandStates {
  readonly #states = new Map<string, CommandState>();
  /** The number of runs in progress, by command ID. */
  readonly #running = new Map<string, number>();

  constructor(private readonly onChange: () => void) {}

  get({ id }: CommandBlock): CommandState {
    const last = this.#states.get(id) ?? notRunState;
    return (this.#running.get(id) ?? 0) > 0 ? { ...notRunState, state: 'running' } : last;
  }

  /** Whether the command has had its expected outcome once, even if it is running again. */
  isDone({ id }: CommandBlock): boolean {
    return this.#states.get(id)?.state === 'done';
  }

  /** Marks a command as running until the returned function is called. */
  begin({ id }: CommandBlock): () => void {
    const changeRunCount = (change: number) => {
      this.#running.set(id, (this.#running.get(id) ?? 0) + change);
      this.onChange();
    };
    changeRunCount(1);
    return () => changeRunCount(-1);
  }

  /**
   * Records the result of a run. A command that has had its expected outcome once stays done.
   * @param isInTerminal whether a terminal shows the output, so that the walkthrough pane only repeats the output after
   *   a failure
   */
  end(command: CommandBlock, result: WalkthroughCommandResult, isInTerminal: boolean): void {
    const isExpected = hasExpectedOutcome(command, result);
    const isDone = isExpected || this.isDone(command);
    const showsOutput = !isInTerminal || !isDone;
    let note: string;
    if (isExpected) note = expectedNote(command, result);
    else if (isDone) note = failedRepeatNote(command);
    else note = failureNote(command, result);
    this.#states.set(command.id, {
      state: isDone ? 'done' : 'failed',
      note,
      output: showsOutput ? result.output.split('\n').slice(-shownLines).join('\n') : '',
    });
    this.onChange();
  }

  forget(commands: readonly CommandBlock[]): void {
    for (const { id } of commands) this.#states.delete(id);
  }
}

/** Returns the note for a run with the expected outcome. Only a command that is meant to fail (`fails`) gets one. */
function expectedNote({ fails, text }: CommandBlock, { exitCode, output }: WalkthroughCommandResult): string {
  if (!fails || exitCode === null) return '';
  const how = exitCode === timeoutExitCode && /\btimeout /.test(text) ? 'It timed out' : 'It failed';
  return `${how}, with exit code ${exitCode}${output === '' ? ' and without a message' : ''}.`;
}

const failureNote = ({ fails }: CommandBlock, { succeeded, why }: WalkthroughCommandResult): string =>
  fails && succeeded ? 'It was meant to fail, but it succeeded.' : why;

/** Returns the note for a run with an unexpected outcome, of a command that an earlier run has already completed. */
function failedRepeatNote({ fails, save }: CommandBlock): string {
  const earlierRunNote =
    save === null ? 'The earlier one still counts.' : `\`$${save}\` keeps its value from the earlier one.`;
  return `The last run ${fails ? 'went differently' : 'failed'}. ${earlierRunNote}`;
}
