import { posix } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import { sigkillExitCode, type AttachedProcess, type NodeAccess } from '../../../engines/node-access.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import type { FileDatabase } from '../format/recipe-file.ts';
import { memberMarkerFile } from '../plans/nodes.ts';
import { maxStatusChars } from './status-line.ts';

/** The time between SIGTERM and SIGKILL for a script that has timed out. */
const killGraceSeconds = 2;

/**
 * The environment variable that passes the status script to the shell. Passed as an argument, the script would match
 * its own `pgrep -f`.
 */
export const statusScriptVariable = 'QUORATE_STATUS';

/**
 * The marker that ends each run of the script, on both stdout and stderr. On stdout it is followed by a line with the
 * exit code and whether the node is marked as a member.
 */
export const statusRunEndMarker = '\0quorate-status\0';

const endMarkerForPrintf = statusRunEndMarker.replaceAll('\0', '\\000');

/**
 * Shell code that waits for the result of a run, and reads it from descriptor 5 into `_code`. The result is an exit
 * code, or `stays` or `runs` from a resident program (see {@link buildLoop}).
 * After `_limit` seconds, it sets `_code` to `late`, and sends SIGTERM to the script's process group, followed by
 * SIGCONT in case the group is stopped. After the grace period it sends SIGKILL.
 */
const awaitResult = [
  'read -r -t "$_limit" -u 5 _code ||',
  `{ _code=late; kill -- "-$_pid"; kill -CONT -- "-$_pid"; read -r -t ${killGraceSeconds} -u 5 || kill -KILL -- "-$_pid"; };`,
].join(' ');

/**
 * Returns the program of a script that consists only of `exec PROGRAM…`. Only such a program may become resident, i.e.
 * stay running between polls. Any other script is started again for each poll.
 */
const findSoleProgram = (script: string): string | undefined =>
  /^exec +([\w./-]+)(?: +[\w./=:-]+)*$/.exec(script.trim())?.[1];

/**
 * Builds the shell loop that runs the status script once for each line of stdin. That line holds the timeout in
 * seconds. The loop is a single line, so that errors report the script's own line numbers.
 *
 * Descriptors:
 * - 3 first brings in the loop's stdin (see `keepInput`). After that, 3 and 4 are the real stdout and stderr.
 * - 5 carries the script's process id, and then its result, to the loop.
 * - 7 and 6 are the write and read ends of a pipe from the loop to the script.
 *
 * A resident program stays running between runs, to save the cost of starting again:
 * 1. It may stay if its process id and name are in `QUORATE_MAY_STAY`.
 * 2. After a run, it writes `stays` to descriptor 5 instead of exiting with 0.
 * 3. For the next run it receives a line on descriptor 6. It either accepts the run by writing `runs` to descriptor 5,
 *    or exits, and the loop then starts the script afresh.
 *
 * `serve_status` in `resources/images/node/root/usr/local/lib/status.pl` is an example.
 */
const buildLoop = (mayBecomeResident: boolean): string =>
  [
    // Set up the descriptors. Only this shell can write to the pipe, so a resident program sees EOF and exits when the
    // shell does.
    `set +p; export -n ${statusScriptVariable}; exec <&3 3>&1 4>&2 2>/dev/null 7<> <(:) 6</dev/fd/7;`,
    'while read -r _limit; do',
    `_mark=unmarked; [ ! -e ${memberMarkerFile} ] || _mark=marked;`,
    // If the last run left a resident program, request another run from it.
    `if [ "$_code" = stays ]; then echo >&7; ${awaitResult} fi;`,
    // Unless a resident program has taken this run, start the script. First drain any line that a killed program left
    // in the pipe, or the next program would take that line for a request.
    'if [ "$_code" != runs ]; then ! read -t 0 -u 6 || read -r -t 1 -u 6;',
    // With -m, the script and its children form a process group, which can be killed as a whole.
    'exec 5< <(exec 7>&-; set -m; (set +m; SECONDS=0; echo $BASHPID >&5;',
    mayBecomeResident ? 'QUORATE_MAY_STAY="$BASHPID $QUORATE_MAY_STAY";' : 'exec 5>&- 6<&-;',
    '[ ! -r "$BASH_ENV" ] || . "$BASH_ENV"; set -eu -o pipefail;',
    // Run the script with the real stdout and stderr, and then send its exit code to the loop.
    `eval "$${statusScriptVariable}") </dev/null 5>&1 >&3 2>&4 3>&- 4>&- & set +m; wait $!; echo $?);`,
    `read -r -u 5 _pid; fi; ${awaitResult}`,
    // If the script was killed, exit with the same code, so that the agent reports whether the OOM killer did it.
    `[ "$_code" != ${sigkillExitCode} ] || exit ${sigkillExitCode};`,
    // End both streams with the marker. On stdout, add the result, in which `stays` counts as exit code 0.
    `printf '${endMarkerForPrintf}' >&4; printf '${endMarkerForPrintf}%s\\n' "\${_code/stays/0} $_mark";`,
    // Resume a stopped program, or it would never see the end of the pipe.
    'done; [ "$_code" != stays ] || kill -CONT "$_pid"',
  ].join(' ');

/** Duplicates stdin to descriptor 3, because `as-user` does not pass its stdin on in the nodes of older labs. */
const keepInput = ['sh', '-c', 'exec "$@" 3<&0', 'sh'];

/** The raw result of one run of a status script. */
export interface StatusScriptRun {
  /** The script's exit code, or why it was killed: `late` for a timeout, `flood` for too much output. */
  readonly end: number | 'late' | 'flood';
  readonly stdout: string;
  readonly stderr: string;
  /**
   * Whether the node has the marker file that shows that it was set up as a member. Null if that could not be
   * determined.
   */
  readonly isMarked: boolean | null;
}

/**
 * A long-lived shell in a node that runs one status script on request, again and again. Starting a new shell for each
 * poll would cost as much as most scripts do.
 */
export class StatusShell {
  #shell: AttachedProcess | null = null;
  #output = { stdout: '', stderr: '' };
  /** Resolves the current run. It gets null if the node has stopped. */
  #resolveRun: (run: StatusScriptRun | null) => void = () => {};
  #isClosed = false;

  constructor(
    private readonly engine: Pick<NodeAccess, 'attach'>,
    private readonly nodeId: string,
    private readonly database: Pick<FileDatabase, 'status' | 'user'>,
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
    const cancelTimer = nodeTimers.after(timeoutMs + (killGraceSeconds + 1) * 1000, () => this.#kill('late'));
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
    // With -p the shell itself does not read the file in BASH_ENV. Each run reads it instead, because what it sets can
    // change.
    const argv = [
      ...keepInput,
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
    shell.onError(createReader('stderr'));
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
    if (this.#output.stdout.length + this.#output.stderr.length > 4 * maxStatusChars) return this.#kill('flood');
    const [stdout = '', trailer = ''] = this.#output.stdout.split(statusRunEndMarker);
    const [stderr = '', afterMarker] = this.#output.stderr.split(statusRunEndMarker);
    // The trailer is e.g. `0 marked` or `late unmarked`. The run is complete once both streams have their end marker.
    const [, code, mark] = /^(\d+|late) (\w+)\n/.exec(trailer) ?? [];
    if (code === undefined || afterMarker === undefined) return;
    this.#resolveRun({ end: code === 'late' ? code : Number(code), stdout, stderr, isMarked: mark === 'marked' });
  }

  #kill(why: 'late' | 'flood'): void {
    const shell = this.#shell;
    this.#releaseShell(why);
    // Close stdin as well, since root may be unable to kill the shell of another user.
    shell?.endInput();
    void shell?.kill();
  }

  /**
   * Forgets the shell and resolves the current run. The next run starts a new shell.
   * @param end the shell's exit code, or why it was killed. Null makes the run fail as if the node had stopped
   */
  #releaseShell(end: StatusScriptRun['end'] | null): void {
    this.#shell = null;
    this.#resolveRun(end === null ? null : { ...this.#output, end, isMarked: null });
  }
}
