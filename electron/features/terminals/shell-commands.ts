import { printedText } from './printed-text.ts';
import { markEnd, markStart } from './shell-hooks.ts';

/** How a command in a terminal ended. */
export interface CommandEnd {
  /** Of its first part that failed, also before a pipe; 0 if none did. Null if its shell ended first. */
  readonly exitCode: number | null;
  /** Both streams as plain text. Null if it printed more than 64 KiB. */
  readonly output: string | null;
}

/** Called with the text of a command when it starts. Returns what is to be called when it ends, if that matters. */
export type OnCommand = (text: string) => ((end: CommandEnd) => void) | null;

/** Bytes of a mark, and of the output of a command. */
const limit = 64 * 1024;
/** 128 + SIGPIPE: how a program ends when the next one in its pipe has read enough, e.g. `yes | lxd init`. */
export const brokenPipe = 141;

const opening = Buffer.from(markStart);

interface Running {
  readonly onEnd: (end: CommandEnd) => void;
  readonly output: Buffer[];
  bytes: number;
  failure: number;
}

/** Follows the commands of one shell, by the marks that `shell-hooks.ts` lets it print. */
export class ShellCommands {
  #held = Buffer.alloc(0);
  #running: Running | null = null;
  #state: 'busy' | 'prompting' | 'idle' = 'busy';
  /** Input since the Enter that the shell is working on. */
  #typed = '';
  #status = 0;
  #hasProgram = false;

  /** @param onPrompt called with the exit status when the shell waits for input again */
  constructor(
    private readonly onCommand: OnCommand,
    private readonly onPrompt: (status: number) => void,
  ) {}

  /** Whether the shell shows its prompt, and Enter was not pressed since. */
  get isIdle(): boolean {
    return this.#state === 'idle';
  }

  /** Whether a program runs whose end nobody waits for, e.g. an editor. It would get the next keys. */
  get isOccupied(): boolean {
    return this.#hasProgram && this.#running === null;
  }

  /** Takes what is sent to the shell. */
  input(bytes: Uint8Array): void {
    const text = Buffer.from(bytes).toString();
    if (this.#state === 'busy') {
      if (this.#typed.length < limit) this.#typed += text;
      return;
    }
    const keys = text.replace(/\x1b\[200~[^]*?(\x1b\[201~|$)/, '');
    const enter = keys.search(/[\r\n]/);
    if (enter === -1) return;
    this.#state = 'busy';
    this.#typed = keys.slice(enter + 1);
  }

  /** Takes what the shell prints. */
  output(bytes: Uint8Array): void {
    const chunk = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    let rest = this.#held.length === 0 ? chunk : Buffer.concat([this.#held, chunk]);
    for (let at = rest.indexOf(opening); at !== -1; at = rest.indexOf(opening)) {
      const end = rest.indexOf(markEnd, at);
      if (end === -1) break;
      this.#print(rest.subarray(0, at));
      this.#mark(rest.subarray(at + opening.length, end).toString());
      rest = rest.subarray(end + 1);
    }
    const held = incompleteMark(rest);
    this.#held = Buffer.from(rest.subarray(held));
    this.#print(rest.subarray(0, held));
  }

  /** Called when the shell has ended. */
  end(): void {
    this.#finish(null);
    this.#hasProgram = false;
    this.#state = 'busy';
  }

  #print(bytes: Buffer): void {
    if (bytes.length === 0) return;
    // The prompt follows its mark once readline has taken over the terminal. Earlier input would be echoed twice.
    if (this.#state === 'prompting') {
      this.#state = 'idle';
      this.onPrompt(this.#status);
    }
    if (this.#running === null) return;
    this.#running.bytes += bytes.length;
    if (this.#running.bytes <= limit) this.#running.output.push(Buffer.from(bytes));
  }

  #mark(mark: string): void {
    const [kind, status = '', pipe = '', ...text] = mark.split(';');
    if (kind === 'failed') {
      if (this.#running?.failure === 0) this.#running.failure = Number(status);
      return;
    }
    // Of several pasted commands, only the last one is followed by a prompt.
    this.#status = exitCodeOf(Number(status), pipe.split(' ').map(Number));
    this.#finish(this.#status);
    this.#state = kind === 'prompt' ? 'prompting' : 'busy';
    if (kind === 'prompt') this.#typed = '';
    this.#hasProgram = kind === 'start';
    if (kind !== 'start') return;
    // `history` prints a number first.
    const onEnd = this.onCommand(
      text
        .join(';')
        .replace(/^ *\d+[* ] /, '')
        .replaceAll('\r', ''),
    );
    if (onEnd !== null) this.#running = { onEnd, output: [], bytes: 0, failure: 0 };
  }

  #finish(exitCode: number | null): void {
    if (this.#running === null) return;
    const { onEnd, output, bytes, failure } = this.#running;
    this.#running = null;
    onEnd({
      exitCode: exitCode === null || failure === 0 ? exitCode : failure,
      output: bytes > limit ? null : printedText(Buffer.concat(output).toString(), this.#typed),
    });
  }
}

/** If the last status of a pipe is not the command's, the command only tested it, e.g. with `!` or `if`. */
function exitCodeOf(status: number, pipe: readonly number[]): number {
  if (status !== 0 || pipe.at(-1) !== 0) return status;
  return pipe.find((one) => one !== 0 && one !== brokenPipe) ?? 0;
}

/** Where a mark begins whose end has not arrived yet; the length if there is none. */
function incompleteMark(bytes: Buffer): number {
  const begun = bytes.indexOf(opening);
  if (begun !== -1) return bytes.length - begun > limit ? bytes.length : begun;
  for (let at = Math.max(0, bytes.length - opening.length); at < bytes.length; at += 1)
    if (bytes[at] === opening[0] && opening.indexOf(bytes.subarray(at)) === 0) return at;
  return bytes.length;
}
