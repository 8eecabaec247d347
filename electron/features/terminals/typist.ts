import { LabError } from '../../../shared/errors.ts';
import { buildKeystrokes } from '../../../shared/walkthrough/terminal-keys.ts';
import { ShellCommands, type CommandEnd, type OnCommand } from './shell-commands.ts';

export interface TypeOptions {
  /** The milliseconds after which the command is interrupted with Ctrl-C. */
  readonly timeout: number;
  readonly signal: AbortSignal;
}

export interface TypedResult extends CommandEnd {
  readonly timedOut: boolean;
}

/**
 * The lines that the typist has typed and that are still running. `ends` collects the result of each command in them.
 */
interface Typing {
  readonly ends: CommandEnd[];
  readonly finish: (status: number | null) => void;
}

/**
 * Types commands into one shell on the user's behalf, for walkthroughs, and reports the commands that the user types.
 */
export class TerminalTypist {
  readonly commands: ShellCommands;
  #typing: Typing | null = null;

  /** @param write sends keys to the shell, and to `commands.input` */
  constructor(
    private readonly write: (keys: Uint8Array) => void,
    onCommand: OnCommand,
    onIdle: () => void,
  ) {
    this.commands = new ShellCommands(
      (text) => {
        const typing = this.#typing;
        // A command of the user is reported. A command of the typist is only collected.
        return typing === null ? onCommand(text) : (end) => typing.ends.push(end);
      },
      (status) => {
        this.#typing?.finish(status);
        onIdle();
      },
    );
  }

  get isIdle(): boolean {
    return this.#typing === null && this.commands.isIdle;
  }

  /** Types lines at the prompt, and resolves with their result at the next prompt. @throws LabError 'cancelled' */
  type(text: string, { timeout: timeoutMs, signal }: TypeOptions): Promise<TypedResult> {
    return new Promise((resolve, reject) => {
      const cancelled = new LabError('cancelled', 'Cancelled.');
      if (signal.aborted) return reject(cancelled);
      const ends: CommandEnd[] = [];
      const stop = () => {
        clearTimeout(timer);
        signal.removeEventListener('abort', interrupt);
        this.#typing = null;
      };
      const interrupt = () => {
        stop();
        this.write(Buffer.from('\x03')); // Ctrl-C
        if (signal.aborted) reject(cancelled);
        else resolve({ ...combineCommandEnds(ends, null), timedOut: true });
      };
      const timer = setTimeout(interrupt, timeoutMs);
      signal.addEventListener('abort', interrupt);
      const finish = (status: number | null) => {
        stop();
        resolve({ ...combineCommandEnds(ends, status), timedOut: false });
      };
      this.#typing = { ends, finish };
      const pressesEnter = true;
      this.write(Buffer.from(buildKeystrokes(text, pressesEnter)));
    });
  }

  /** Call this when the shell has exited. */
  end(): void {
    this.commands.end();
    this.#typing?.finish(null);
  }
}

/**
 * Combines the results of several commands into one, with the first failure's exit code.
 * @param status the shell's exit status afterwards, which is the only trace of a syntax error
 */
export function combineCommandEnds(ends: readonly CommandEnd[], status: number | null): CommandEnd {
  const outputs = ends.map(({ output }) => output);
  const failed = ends.find(({ exitCode }) => exitCode !== 0);
  return {
    exitCode: failed === undefined ? status : failed.exitCode,
    output: outputs.includes(null) ? null : outputs.filter((output) => output !== '').join('\n'),
  };
}
