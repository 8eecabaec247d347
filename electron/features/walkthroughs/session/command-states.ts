import type { CommandState } from '../../../../shared/walkthrough/view.ts';
import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { isAsMeant, type CommandResult } from './command-result.ts';

/** Lines at the end of an output that the pane shows. */
const shownLines = 40;
/** The exit code of timeout(1) at its limit. */
const timedOut = 124;

const untried: CommandState = { state: 'todo', note: '', output: '' };

/** How the commands of a walkthrough went, since its lab was last restored. */
export class CommandStates {
  readonly #states = new Map<string, CommandState>();
  /** Number of runs at the moment, by id. */
  readonly #running = new Map<string, number>();

  constructor(private readonly onChange: () => void) {}

  of({ id }: CommandBlock): CommandState {
    const last = this.#states.get(id) ?? untried;
    return (this.#running.get(id) ?? 0) > 0 ? { ...untried, state: 'running' } : last;
  }

  /** Whether it once went as meant, even if it is running again. */
  isDone({ id }: CommandBlock): boolean {
    return this.#states.get(id)?.state === 'done';
  }

  /** Shows a command as running, until the returned function is called. */
  begin({ id }: CommandBlock): () => void {
    const count = (change: number) => {
      this.#running.set(id, (this.#running.get(id) ?? 0) + change);
      this.onChange();
    };
    count(1);
    return () => count(-1);
  }

  /** A command that once went as meant stays done. @param isSeen a terminal shows its output */
  end(command: CommandBlock, result: CommandResult, isSeen: boolean): void {
    const isGood = isAsMeant(command, result);
    const isDone = isGood || this.isDone(command);
    const isShown = !isSeen || !isDone;
    this.#states.set(command.id, {
      state: isDone ? 'done' : 'failed',
      note: isGood ? expectedNote(command, result) : isDone ? secondNote(command) : failureNote(command, result),
      output: isShown ? result.output.split('\n').slice(-shownLines).join('\n') : '',
    });
    this.onChange();
  }

  forget(commands: readonly CommandBlock[]): void {
    for (const { id } of commands) this.#states.delete(id);
  }
}

function expectedNote({ fails, text }: CommandBlock, { exitCode, output }: CommandResult): string {
  if (!fails || exitCode === null) return '';
  const how = exitCode === timedOut && /\btimeout /.test(text) ? 'It ran into its time limit' : 'It failed';
  return `${how}, with exit code ${exitCode}${output === '' ? ' and without a message' : ''}.`;
}

const failureNote = ({ fails }: CommandBlock, { succeeded, why }: CommandResult): string =>
  fails && succeeded ? 'It was meant to fail, but it succeeded.' : why;

function secondNote({ fails, save }: CommandBlock): string {
  const kept = save === null ? 'The earlier one still counts.' : `\`$${save}\` keeps its value from the earlier one.`;
  return `The last run ${fails ? 'went differently' : 'failed'}. ${kept}`;
}
