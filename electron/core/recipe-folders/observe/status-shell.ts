import { posix } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import { killedCode, type Attached, type NodeAccess } from '../../../engines/node-access.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import type { FileDatabase } from '../format/recipe-file.ts';
import { markFile } from '../plans/nodes.ts';
import { longestStatus } from './status-line.ts';

/** Seconds between TERM and KILL for a script that is late. */
const grace = 2;

/** As an argument, the script would match its own `pgrep -f`. */
export const scriptVariable = 'QUORATE_STATUS';

/** Ends both outputs of a run. On stdout, a line with the exit code and the mark follows. */
export const endOfRun = '\0quorate-status\0';

const endFormat = endOfRun.replaceAll('\0', '\\000');

/** Reads the script's exit code, `stays` or `runs` into `_code`. Ends the script at its time limit. */
const hear = [
  'read -r -t "$_limit" -u 5 _code ||',
  `{ _code=late; kill -- "-$_pid"; kill -CONT -- "-$_pid"; read -r -t ${grace} -u 5 || kill -KILL -- "-$_pid"; };`,
].join(' ');

/** The program of a script that is only `exec PROGRAM…`. Any other script has to run again for each status. */
const onlyProgram = (script: string): string | undefined =>
  /^exec +([\w./-]+)(?: +[\w./=:-]+)*$/.exec(script.trim())?.[1];

/**
 * Runs the script for each line of input, which has its time limit. It is one line, so that errors have the script's
 * own line numbers.
 *
 * The process whose id and name are in `QUORATE_MAY_STAY` can write `stays` to descriptor 5 instead of ending with 0.
 * For the next run, it gets a line on descriptor 6, and either writes `runs` or ends. `serve_status` in
 * `resources/images/node/root/usr/local/lib/status.pl` does that.
 */
const loop = (mayStay: boolean): string =>
  [
    // Only this shell can write to the pipe, so a program that stays ends with it.
    `set +p; export -n ${scriptVariable}; exec <&3 3>&1 4>&2 2>/dev/null 7<> <(:) 6</dev/fd/7;`,
    'while read -r _limit; do',
    `_mark=unmarked; [ ! -e ${markFile} ] || _mark=marked;`,
    `if [ "$_code" = stays ]; then echo >&7; ${hear} fi;`,
    // A killed program leaves its line in the pipe, where the next one would take it for a question.
    'if [ "$_code" != runs ]; then ! read -t 0 -u 6 || read -r -t 1 -u 6;',
    // With -m, the script and its children are a process group.
    'exec 5< <(exec 7>&-; set -m; (set +m; SECONDS=0; echo $BASHPID >&5;',
    mayStay ? 'QUORATE_MAY_STAY="$BASHPID $QUORATE_MAY_STAY";' : 'exec 5>&- 6<&-;',
    '[ ! -r "$BASH_ENV" ] || . "$BASH_ENV"; set -eu -o pipefail;',
    `eval "$${scriptVariable}") </dev/null 5>&1 >&3 2>&4 3>&- 4>&- & set +m; wait $!; echo $?);`,
    `read -r -u 5 _pid; fi; ${hear}`,
    // The agent then says whether it was killed for memory.
    `[ "$_code" != ${killedCode} ] || exit ${killedCode};`,
    `printf '${endFormat}' >&4; printf '${endFormat}%s\\n' "\${_code/stays/0} $_mark";`,
    // A stopped program would never see the end of the pipe.
    'done; [ "$_code" != stays ] || kill -CONT "$_pid"',
  ].join(' ');

/** In the nodes of older labs, `as-user` does not pass its input on. */
const keepInput = ['sh', '-c', 'exec "$@" 3<&0', 'sh'];

export interface StatusRun {
  /** Its exit code, or why it was ended. */
  readonly end: number | 'late' | 'flood';
  readonly stdout: string;
  readonly stderr: string;
  /** Whether the node has the mark of a member. Null if that was not seen. */
  readonly isMarked: boolean | null;
}

/**
 * A shell that stays in a node, and runs one status script again and again. Starting a new one would cost as much as
 * most scripts do.
 */
export class StatusShell {
  #shell: Attached | null = null;
  #output = { stdout: '', stderr: '' };
  /** Gets null if the node has ended. */
  #onRun: (run: StatusRun | null) => void = () => {};
  #isClosed = false;

  constructor(
    private readonly engine: Pick<NodeAccess, 'attach'>,
    private readonly nodeId: string,
    private readonly database: Pick<FileDatabase, 'status' | 'user'>,
  ) {}

  /** One run at a time. @param timeout milliseconds @throws LabError 'node/not-running' | 'engine/*' */
  async run(timeout: number): Promise<StatusRun> {
    const ended = new Promise<StatusRun | null>((resolve) => (this.#onRun = resolve));
    this.#output = { stdout: '', stderr: '' };
    const shell = this.#shell ?? (await this.#start());
    shell.write(Buffer.from(`${timeout / 1000}\n`));
    if (this.#isClosed) this.close();
    // The shell itself may have been paused.
    const stop = nodeTimers.after(timeout + (grace + 1) * 1000, () => this.#kill('late'));
    const run = await ended.finally(stop);
    if (run === null) throw new LabError('node/not-running', 'The node has stopped.');
    return run;
  }

  /** The shell ends after its last run. */
  close(): void {
    this.#isClosed = true;
    this.#shell?.endInput();
    this.#leave(null);
  }

  async #start(): Promise<Attached> {
    const { status, user } = this.database;
    const program = onlyProgram(status);
    // With -p, only the runs read BASH_ENV, whose result can change.
    const words = [
      ...keepInput,
      ...(user === null ? [] : ['as-user', user]),
      'bash',
      '-p',
      '-c',
      loop(program !== undefined),
    ];
    const environment = { [scriptVariable]: status, ...(program && { QUORATE_MAY_STAY: posix.basename(program) }) };
    const shell = (this.#shell = await this.engine.attach(this.nodeId, words, { tty: false, environment }));
    const reader =
      (stream: 'stdout' | 'stderr', decoder = new TextDecoder()) =>
      (bytes: Uint8Array) => {
        if (this.#shell !== shell) return;
        this.#output[stream] += decoder.decode(bytes, { stream: true });
        this.#read();
      };
    shell.onData(reader('stdout'));
    shell.onError(reader('stderr'));
    shell.onEnd((code) => this.#shell === shell && this.#leave(code));
    return shell;
  }

  #read(): void {
    if (this.#output.stdout.length + this.#output.stderr.length > 4 * longestStatus) return this.#kill('flood');
    const [stdout = '', last = ''] = this.#output.stdout.split(endOfRun);
    const [stderr = '', rest] = this.#output.stderr.split(endOfRun);
    const [, code, mark] = /^(\d+|late) (\w+)\n/.exec(last) ?? [];
    if (code === undefined || rest === undefined) return;
    this.#onRun({ end: code === 'late' ? code : Number(code), stdout, stderr, isMarked: mark === 'marked' });
  }

  #kill(why: 'late' | 'flood'): void {
    const shell = this.#shell;
    this.#leave(why);
    // Root may not be able to end the shell of another user.
    shell?.endInput();
    void shell?.kill();
  }

  /** The next run starts another shell. */
  #leave(end: StatusRun['end'] | null): void {
    this.#shell = null;
    this.#onRun(end === null ? null : { ...this.#output, end, isMarked: null });
  }
}
