import { extractPrintedText } from './printed-text.ts';
import { markEnd, markStart } from './shell-hooks.ts';

/** How a command in a terminal ended. */
export interface CommandEnd {
  /**
   * The exit code of the command's first part that failed, even in the middle of a pipeline; 0 if none did. Null if the
   * shell exited first.
   */
  readonly exitCode: number | null;
  /** Its stdout and stderr as plain text. Null if it printed more than 64 KiB. */
  readonly output: string | null;
}

/**
 * Called with the text of a command when it starts. Returns a function to call when it ends, or null if the end is of
 * no interest.
 */
export type OnCommand = (text: string) => ((end: CommandEnd) => void) | null;

/** Called with the text of a command when it has ended. */
export type OnCommandEnded = (text: string, end: CommandEnd) => void;

/** The size limit of a mark, and of the captured output of a command. */
const maxCaptureBytes = 64 * 1024;
/**
 * 128 + SIGPIPE: the exit code of a program when the next one in its pipeline has read enough, e.g. `yes | lxd init`.
 */
export const brokenPipeExitCode = 141;

const markPrefix = Buffer.from(markStart);

interface RunningCommand {
  readonly text: string;
  /** Null if nobody waits for its end. */
  readonly onEnd: ((end: CommandEnd) => void) | null;
  readonly outputChunks: Buffer[];
  outputBytes: number;
  /** The exit code of the first part that has failed, or 0 so far. */
  firstFailureCode: number;
}

/**
 * Tracks the commands of one interactive shell: when each starts and ends, its exit code and its output. It parses the
 * marks (invisible escape sequences) that `shell-hooks.ts` makes the shell print. A mark contains
 * `KIND;STATUS;PIPESTATUS;TEXT`, and has one of three kinds:
 * - `start`: the command in TEXT begins. STATUS is that of the previous command.
 * - `failed`: a part of the running command has failed.
 * - `prompt`: the shell is about to print its prompt.
 */
export class ShellCommands {
  /** The beginning of a mark whose end has not arrived yet. */
  #partialMark = Buffer.alloc(0);
  #runningCommand: RunningCommand | null = null;
  /** `busy` after Enter, `prompting` between the prompt's mark and its text, and then `idle`. */
  #state: 'busy' | 'prompting' | 'idle' = 'busy';
  /** The input since the Enter that submitted the current command. */
  #typedAhead = '';
  #lastExitCode = 0;

  /**
   * @param onPrompt called with the exit status when the shell waits for input again
   * @param onAnyEnd called at the end of every command. Unlike a function from `onCommand`, it waits for none
   */
  constructor(
    private readonly onCommand: OnCommand,
    private readonly onPrompt: (status: number) => void,
    private readonly onAnyEnd: OnCommandEnded = () => undefined,
  ) {}

  /** Whether the shell shows its prompt, and Enter was not pressed since. */
  get isIdle(): boolean {
    return this.#state === 'idle';
  }

  /** Whether a program is running whose end nobody waits for, e.g. an editor. It would receive the next keys. */
  get isUnwatchedCommandRunning(): boolean {
    return this.#runningCommand?.onEnd === null;
  }

  /** Processes the keys that are sent to the shell. */
  handleInput(bytes: Uint8Array): void {
    const text = Buffer.from(bytes).toString();
    if (this.#state === 'busy') {
      if (this.#typedAhead.length < maxCaptureBytes) this.#typedAhead += text;
      return;
    }
    // Ignore a bracketed paste (`ESC [200~ … ESC [201~`), since its line ends do not submit a command.
    const keys = text.replace(/\x1b\[200~[^]*?(\x1b\[201~|$)/, '');
    const enterIndex = keys.search(/[\r\n]/);
    if (enterIndex === -1) return;
    this.#state = 'busy';
    this.#typedAhead = keys.slice(enterIndex + 1);
  }

  /** Processes the shell's output. */
  handleOutput(bytes: Uint8Array): void {
    const chunk = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    let rest = this.#partialMark.length === 0 ? chunk : Buffer.concat([this.#partialMark, chunk]);
    for (let index = rest.indexOf(markPrefix); index !== -1; index = rest.indexOf(markPrefix)) {
      const end = rest.indexOf(markEnd, index);
      if (end === -1) break;
      this.#handleText(rest.subarray(0, index));
      this.#handleMark(rest.subarray(index + markPrefix.length, end).toString());
      rest = rest.subarray(end + 1);
    }
    const partialStart = findIncompleteMark(rest);
    this.#partialMark = Buffer.from(rest.subarray(partialStart));
    this.#handleText(rest.subarray(0, partialStart));
  }

  /** Call this when the shell has exited. */
  handleShellExit(): void {
    this.#finishCommand(/* exit code */ null);
    this.#state = 'busy';
  }

  #handleText(bytes: Buffer): void {
    if (bytes.length === 0) return;
    // The shell only counts as idle once the prompt's text follows its mark, when readline has taken over the terminal.
    // Earlier input would be echoed twice.
    if (this.#state === 'prompting') {
      this.#state = 'idle';
      this.onPrompt(this.#lastExitCode);
    }
    if (this.#runningCommand === null) return;
    this.#runningCommand.outputBytes += bytes.length;
    if (this.#runningCommand.outputBytes <= maxCaptureBytes) this.#runningCommand.outputChunks.push(Buffer.from(bytes));
  }

  /** Applies a mark: records a failure, or ends the previous command and, for `start`, begins the next. */
  #handleMark(mark: string): void {
    const [kind, status = '', pipeStatuses = '', ...textParts] = mark.split(';');
    if (kind === 'failed') {
      if (this.#runningCommand?.firstFailureCode === 0) this.#runningCommand.firstFailureCode = Number(status);
      return;
    }
    // Both `start` and `prompt` end the previous command, because of several pasted commands only the last one is
    // followed by a prompt.
    this.#lastExitCode = getPipelineExitCode(Number(status), pipeStatuses.split(' ').map(Number));
    this.#finishCommand(this.#lastExitCode);
    this.#state = kind === 'prompt' ? 'prompting' : 'busy';
    if (kind === 'prompt') this.#typedAhead = '';
    if (kind !== 'start') return;
    // Strip the entry number that `history` prints first.
    const commandText = textParts
      .join(';')
      .replace(/^ *\d+[* ] /, '')
      .replaceAll('\r', '');
    const onEnd = this.onCommand(commandText);
    this.#runningCommand = { text: commandText, onEnd, outputChunks: [], outputBytes: 0, firstFailureCode: 0 };
  }

  /** Reports the end of the running command, if any. An earlier failure within it replaces the exit code. */
  #finishCommand(exitCode: number | null): void {
    if (this.#runningCommand === null) return;
    const { text, onEnd, outputChunks, outputBytes, firstFailureCode } = this.#runningCommand;
    this.#runningCommand = null;
    const hasEarlierFailure = exitCode !== null && firstFailureCode !== 0;
    const end = {
      exitCode: hasEarlierFailure ? firstFailureCode : exitCode,
      output:
        outputBytes > maxCaptureBytes
          ? null
          : extractPrintedText(Buffer.concat(outputChunks).toString(), this.#typedAhead),
    };
    onEnd?.(end);
    this.onAnyEnd(text, end);
  }
}

/**
 * Returns the exit code of a command, given its status and those of the programs in its last pipeline.
 * - A command that failed has its status.
 * - A command that succeeded although the pipeline's last program failed has 0. It only tested the pipeline, e.g. with
 *   `!` or `if`.
 * - Any other command has the first failure within the pipeline, ignoring SIGPIPE, or else 0.
 */
function getPipelineExitCode(status: number, pipeStatuses: readonly number[]): number {
  if (status !== 0 || pipeStatuses.at(-1) !== 0) return status;
  return pipeStatuses.find((pipeStatus) => pipeStatus !== 0 && pipeStatus !== brokenPipeExitCode) ?? 0;
}

/** Returns the index of a mark whose end has not arrived yet; the length if there is none. */
function findIncompleteMark(bytes: Buffer): number {
  const markIndex = bytes.indexOf(markPrefix);
  // A mark that is still open after the size limit is treated as ordinary text.
  if (markIndex !== -1) return bytes.length - markIndex > maxCaptureBytes ? bytes.length : markIndex;
  // The bytes may end in the middle of the prefix itself.
  for (let index = Math.max(0, bytes.length - markPrefix.length); index < bytes.length; index += 1)
    if (bytes[index] === markPrefix[0] && markPrefix.indexOf(bytes.subarray(index)) === 0) return index;
  return bytes.length;
}
