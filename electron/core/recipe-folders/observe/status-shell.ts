import { posix } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import type { Timers } from '../../../../shared/ovsdb/session.ts';
import { sigkillExitCode, type AttachedProcess, type NodeAccess } from '../../../engines/node-access.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import type { FileDatabase } from '../format/recipe-file.ts';
import { maxStatusChars } from './status-line.ts';
import { memberMarkerFile } from '../../recipes/by-hand.ts';
import { secretVariablesFile } from '../../recipes/secret-variables.ts';

/** The time between SIGTERM and SIGKILL for a script that has timed out. */
const killGraceSeconds = 2;

/**
 * The environment variable that passes the status script to the shell. As an argument, the script's text would be in
 * the shell's command line, where a `pgrep -f` in the script would match it.
 */
export const statusScriptVariable = 'QUORATE_STATUS';

/**
 * The text that ends each run of the script, on both stdout and stderr. On stdout, a trailer follows: a line with the
 * exit code, and with `marked` or `unmarked` for whether the node is set up as a member.
 */
export const statusRunEndMarker = '\0quorate-status\0';

const endMarkerForPrintf = statusRunEndMarker.replaceAll('\0', '\\000');

/**
 * The part of {@link buildLoop} that waits for the script, whose process id is `_pid`. It reads the script's next
 * message from descriptor 5 into `_code`. If nothing comes within `_limit` seconds, it sets `_code` to `late`. It then
 * sends SIGTERM to the script's process group, SIGCONT in case the group is paused, and SIGKILL after the grace period.
 */
const awaitMessage = [
  'read -r -t "$_limit" -u 5 _code ||',
  `{ _code=late; kill -- "-$_pid"; kill -CONT -- "-$_pid"; read -r -t ${killGraceSeconds} -u 5 || kill -KILL -- "-$_pid"; };`,
].join(' ');

/**
 * Returns the program of a script that consists only of `exec PROGRAM…`. Only such a program may become *resident*: it
 * stays running between runs, to save the cost of starting again.
 */
const findSoleProgram = (script: string): string | undefined =>
  /^exec +([\w./-]+)(?: +[\w./=:-]+)*$/.exec(script.trim())?.[1];

/**
 * Builds the shell loop that runs the status script once for each line of stdin. Each line holds a timeout in seconds.
 * The loop's code has no line breaks, so that errors report the script's own line numbers.
 * Each turn of the loop has three steps:
 * 1. If a program is resident, ask it for another run.
 * 2. If there is none, or it has exited instead, start the script.
 * 3. Wait for the result, and print it after {@link statusRunEndMarker}.
 * The variable `_code` holds the script's last message:
 * - An exit code, or `late` after a timeout: the script has ended.
 * - `stays`: the run has succeeded, and the program is now resident.
 * - `runs`: the resident program has accepted the request for another run.
 * A program may only send `stays` if `QUORATE_MAY_STAY` holds its own process id and name, e.g. `812 etcd-status`.
 * `StatusShell` sets the name, and the loop adds the id. `serve_status` in
 * `resources/images/node/root/usr/local/lib/status.pl` is such a program.
 * Descriptors:
 * - 3 arrives as the caller's stdin (see `passStdinOnFd3`), and is moved to 0.
 * - 3 and 4 then hold the real stdout and stderr.
 * - 5 carries the script's process id, and then its messages, to the loop.
 * - 7 and 6 are the write and read ends of a pipe, on which an empty line requests another run.
 */
const buildLoop = (mayBecomeResident: boolean): string =>
  [
    // Leave the mode -p (see `StatusShell.#start`), hide the script's text from child processes, and set up the
    // descriptors. Only this shell can write to the pipe, so a resident program sees EOF and exits when the shell does.
    `set +p; export -n ${statusScriptVariable}; exec <&3 3>&1 4>&2 2>/dev/null 7<> <(:) 6</dev/fd/7;`,
    'while read -r _limit; do',
    `_mark=unmarked; [ ! -e ${memberMarkerFile} ] || _mark=marked;`,
    // Step 1: request another run from a resident program.
    `if [ "$_code" = stays ]; then echo >&7; ${awaitMessage} fi;`,
    // Step 2: start the script. First drain any line that a killed program left in the pipe, or the next program would
    // take that line for a request.
    'if [ "$_code" != runs ]; then ! read -t 0 -u 6 || read -r -t 1 -u 6;',
    // With -m, the script and its children form a process group, which can be killed as a whole.
    'exec 5< <(exec 7>&-; set -m; (set +m; SECONDS=0; echo $BASHPID >&5;',
    mayBecomeResident ? 'QUORATE_MAY_STAY="$BASHPID $QUORATE_MAY_STAY";' : 'exec 5>&- 6<&-;',
    // The loop can be older than this file.
    `[ ! -r ${secretVariablesFile} ] || . ${secretVariablesFile};`,
    '[ ! -r "$BASH_ENV" ] || . "$BASH_ENV"; set -eu -o pipefail;',
    // Run the script with the real stdout and stderr, and then send its exit code to the loop.
    `eval "$${statusScriptVariable}") </dev/null 5>&1 >&3 2>&4 3>&- 4>&- & set +m; wait $!; echo $?);`,
    `read -r -u 5 _pid; fi; ${awaitMessage}`,
    // Step 3: the line above has awaited the result. If the script died of SIGKILL, exit with the same code. The agent
    // then reports whether the OOM killer sent it.
    `[ "$_code" != ${sigkillExitCode} ] || exit ${sigkillExitCode};`,
    // End both streams with the marker. On stdout, add the result, in which `stays` counts as exit code 0.
    `printf '${endMarkerForPrintf}' >&4; printf '${endMarkerForPrintf}%s\\n' "\${_code/stays/0} $_mark";`,
    // When stdin ends, resume a paused resident program, so that it can see EOF and exit.
    'done; [ "$_code" != stays ] || kill -CONT "$_pid"',
  ].join(' ');

/**
 * An argv prefix that duplicates stdin to descriptor 3. In the nodes of older labs, `as-user` does not pass stdin on.
 */
const passStdinOnFd3 = ['sh', '-c', 'exec "$@" 3<&0', 'sh'];

/** The raw result of one run of a status script. */
export interface StatusScriptRun {
  /** The script's exit code, or why it was killed: `late` for a timeout, `flood` for too much output. */
  readonly outcome: number | 'late' | 'flood';
  readonly stdout: string;
  readonly stderr: string;
  /** Whether the node is set up as a member, i.e. has `memberMarkerFile`. Null if unknown. */
  readonly isMarkedAsMember: boolean | null;
}

/**
 * A long-lived shell in a node that runs one status script on request, again and again. Starting a new shell for each
 * poll would cost as much as most scripts do.
 */
export class StatusShell {
  #shell: AttachedProcess | null = null;
  #output = { stdout: '', stderr: '' };
  /** Resolves the current run. Null makes `run` throw `node/not-running`. */
  #resolveRun: (run: StatusScriptRun | null) => void = () => {};
  #isClosed = false;

  constructor(
    private readonly engine: Pick<NodeAccess, 'attach'>,
    private readonly nodeId: string,
    private readonly database: Pick<FileDatabase, 'status' | 'user'>,
    private readonly timers: Timers = nodeTimers,
  ) {}

  /**
   * Runs the script once, starting the shell if necessary. Only one run may be in progress at a time.
   * @throws LabError 'node/not-running' | 'engine/*'
   */
  async run(timeoutMs: number): Promise<StatusScriptRun> {
    const runFinished = new Promise<StatusScriptRun | null>((resolve) => (this.#resolveRun = resolve));
    this.#output = { stdout: '', stderr: '' };
    const shell = this.#shell ?? (await this.#start());
    shell.write(Buffer.from(`${timeoutMs / 1000}\n`));
    // `close` may have been called while the shell was starting.
    if (this.#isClosed) this.close();
    // The shell enforces the timeout, but may itself have been paused, so keep a timer here too.
    const cancelTimer = this.timers.after(timeoutMs + (killGraceSeconds + 1) * 1000, () => this.#kill('late'));
    const run = await runFinished.finally(cancelTimer);
    if (run === null) throw new LabError('node/not-running', 'The node has stopped.');
    return run;
  }

  /** Closes the shell's stdin, so that it exits after its current run. */
  close(): void {
    this.#isClosed = true;
    this.#shell?.endInput();
    this.#releaseShell(null);
  }

  /** Starts the shell in the node, and collects its output until another shell replaces it. */
  async #start(): Promise<AttachedProcess> {
    const { status, user } = this.database;
    const program = findSoleProgram(status);
    // With -p, bash does not read the file in BASH_ENV at startup. The loop reads it for each run instead, because its
    // contents can change.
    const argv = [
      ...passStdinOnFd3,
      ...(user === null ? [] : ['as-user', user]),
      'bash',
      '-p',
      '-c',
      buildLoop(program !== undefined),
    ];
    const environment = {
      [statusScriptVariable]: status,
      ...(program && { QUORATE_MAY_STAY: posix.basename(program) }),
    };
    const shell = await this.engine.attach(this.nodeId, argv, { tty: false, environment });
    this.#shell = shell;
    const createReader =
      (stream: 'stdout' | 'stderr', decoder = new TextDecoder()) =>
      (bytes: Uint8Array) => {
        if (this.#shell !== shell) return;
        this.#output[stream] += decoder.decode(bytes, { stream: true });
        this.#parseOutput();
      };
    shell.onData(createReader('stdout'));
    shell.onStderr(createReader('stderr'));
    shell.onEnd((code) => {
      if (this.#shell === shell) this.#releaseShell(code);
    });
    return shell;
  }

  /**
   * Resolves the current run if its output is complete. Kills the shell if the output is far larger than a status may
   * be.
   */
  #parseOutput(): void {
    const outputChars = this.#output.stdout.length + this.#output.stderr.length;
    if (outputChars > 4 * maxStatusChars) return this.#kill('flood');
    const [stdout = '', trailer = ''] = this.#output.stdout.split(statusRunEndMarker);
    const [stderr = '', stderrAfterMarker] = this.#output.stderr.split(statusRunEndMarker);
    // The trailer is e.g. `0 marked` or `late unmarked`.
    const [, code, membership] = /^(\d+|late) (\w+)\n/.exec(trailer) ?? [];
    const haveBothStreamsEnded = code !== undefined && stderrAfterMarker !== undefined;
    if (!haveBothStreamsEnded) return;
    this.#resolveRun({
      outcome: code === 'late' ? code : Number(code),
      stdout,
      stderr,
      isMarkedAsMember: membership === 'marked',
    });
  }

  #kill(reason: 'late' | 'flood'): void {
    const shell = this.#shell;
    this.#releaseShell(reason);
    // Close stdin as well, since root may be unable to kill the shell of another user.
    shell?.endInput();
    void shell?.kill();
  }

  /**
   * Forgets the shell and resolves the current run. The next run starts a new shell.
   * @param outcome the shell's exit code, or why it was killed. Null makes the run fail as if the node had stopped
   */
  #releaseShell(outcome: StatusScriptRun['outcome'] | null): void {
    this.#shell = null;
    this.#resolveRun(outcome === null ? null : { ...this.#output, outcome, isMarkedAsMember: null });
  }
}
