import { LabError } from '../../../shared/errors.ts';
import { buildKeystrokes } from '../../../shared/walkthrough/terminal-keys.ts';
import { ShellCommands, type CommandEnd, type OnCommand, type OnCommandEnded } from './shell-commands.ts';

export interface TypeOptions {
  /** The milliseconds after which the command is interrupted with Ctrl-C. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface TypedResult extends CommandEnd {
  readonly timedOut: boolean;
}

/** The typist's input that the shell is still running. */
interface RunningInput {
  readonly commandResults: CommandEnd[];
  readonly finish: (shellStatus: number | null) => void;
}

/**
 * Types commands into one shell on the user's behalf, for walkthroughs, and reports the commands that the user types.
 */
export class TerminalTypist {
  readonly commandTracker: ShellCommands;
  #runningInput: RunningInput | null = null;

  /** @param write sends keys to the shell, and reports them to `commandTracker` */
  constructor(
    private readonly write: (keys: Uint8Array) => void,
    onCommand: OnCommand,
    onIdle: () => void,
    onCommandEnded?: OnCommandEnded,
  ) {
    this.commandTracker = new ShellCommands(
      (text) => {
        const runningInput = this.#runningInput;
        // A command of the user is reported. A command of the typist is only collected.
        return runningInput === null ? onCommand(text) : (end) => runningInput.commandResults.push(end);
      },
      (shellStatus) => {
        this.#runningInput?.finish(shellStatus);
        onIdle();
      },
      onCommandEnded,
    );
  }

  get isIdle(): boolean {
    return this.#runningInput === null && this.commandTracker.isIdle;
  }

  /** Types lines at the prompt, and resolves with their result at the next prompt. @throws LabError 'cancelled' */
  type(text: string, { timeoutMs, signal }: TypeOptions): Promise<TypedResult> {
    return new Promise((resolve, reject) => {
      const cancellationError = new LabError('cancelled', 'Cancelled.');
      if (signal.aborted) return reject(cancellationError);
      const ends: CommandEnd[] = [];
      const cleanUp = () => {
        clearTimeout(timer);
        signal.removeEventListener('abort', interrupt);
        this.#runningInput = null;
      };
      const interrupt = () => {
        cleanUp();
        this.write(Buffer.from('\x03')); // Ctrl-C
        if (signal.aborted) reject(cancellationError);
        else resolve({ ...combineCommandEnds(ends, null), timedOut: true });
      };
      const timer = setTimeout(interrupt, timeoutMs);
      signal.addEventListener('abort', interrupt);
      const finish = (shellStatus: number | null) => {
        cleanUp();
        resolve({ ...combineCommandEnds(ends, shellStatus), timedOut: false });
      };
      this.#runningInput = { commandResults: ends, finish };
      const pressesEnter = true;
      this.write(Buffer.from(buildKeystrokes(text, pressesEnter)));
    });
  }

  onShellExit(): void {
    this.commandTracker.handleShellExit();
    this.#runningInput?.finish(null);
  }
}

/**
 * Combines the results of several commands into one, with the first failure's exit code.
 * @param shellStatus the shell's `$?` afterwards, which is used if no command failed. Only it reveals a syntax error.
 */
export function combineCommandEnds(ends: readonly CommandEnd[], shellStatus: number | null): CommandEnd {
  const outputs = ends.map(({ output }) => output);
  const isOutputTooLong = outputs.includes(null);
  const firstFailure = ends.find(({ exitCode }) => exitCode !== 0);
  return {
    exitCode: firstFailure === undefined ? shellStatus : firstFailure.exitCode,
    output: isOutputTooLong ? null : outputs.filter((output) => output !== '').join('\n'),
  };
}
