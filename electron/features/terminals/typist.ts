import { LabError } from '../../../shared/errors.ts';
import { keysFor } from '../../../shared/walkthrough/terminal-keys.ts';
import { ShellCommands, type CommandEnd, type OnCommand } from './shell-commands.ts';

export interface TypeOptions {
  /** Milliseconds, after which the command gets Ctrl-C. */
  readonly timeout: number;
  readonly signal: AbortSignal;
}

export interface TypedResult extends CommandEnd {
  readonly timedOut: boolean;
}

interface Typing {
  readonly ends: CommandEnd[];
  readonly finish: (status: number | null) => void;
}

/** The commands of one shell: reports those that the user types, and types others for them. */
export class Typist {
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

  /** Types lines at the prompt, and resolves at the next one. @throws LabError 'cancelled' */
  type(text: string, { timeout, signal }: TypeOptions): Promise<TypedResult> {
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
        this.write(Buffer.from('\x03'));
        if (signal.aborted) reject(cancelled);
        else resolve({ ...joined(ends, null), timedOut: true });
      };
      const timer = setTimeout(interrupt, timeout);
      signal.addEventListener('abort', interrupt);
      const finish = (status: number | null) => {
        stop();
        resolve({ ...joined(ends, status), timedOut: false });
      };
      this.#typing = { ends, finish };
      this.write(Buffer.from(keysFor(text, true)));
    });
  }

  /** Called when the shell has ended. */
  end(): void {
    this.commands.end();
    this.#typing?.finish(null);
  }
}

/** Several commands as one. @param status the shell's afterwards, which is all that a syntax error leaves */
export function joined(ends: readonly CommandEnd[], status: number | null): CommandEnd {
  const outputs = ends.map(({ output }) => output);
  const failed = ends.find(({ exitCode }) => exitCode !== 0);
  return {
    exitCode: failed === undefined ? status : failed.exitCode,
    output: outputs.includes(null) ? null : outputs.filter((output) => output !== '').join('\n'),
  };
}
