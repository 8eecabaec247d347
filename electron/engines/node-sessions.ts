import type { Duplex } from 'node:stream';
import type { FoundNode } from './found-resources.ts';

/** Environment variable that identifies the processes of a command in the node. */
export const execMarkVariable = 'QUORATE_EXEC';

/**
 * A shell script that terminates the process session of a command in a node. The engine API cannot kill an exec
 * (moby/moby#35703), and the command's process id inside the node is unknown. So the command is found by its mark, the
 * value of `QUORATE_EXEC` in its environment. The script's arguments are that mark and the first signal.
 *
 * 1. The script collects the sessions of the marked processes that the engine (ppid 0) or Quorate's agent has started,
 *    or whose session leader has exited. A daemon that the command started has its own session and keeps running, as it
 *    would when a terminal is closed.
 * 2. The script sends the signal to all processes of those sessions, and checks them every 50 ms. After 1 s (20 tries)
 *    it sends KILL.
 *
 * `stat_of` reads the fields of `/proc/PID/stat` that follow the program's name. After `set -- $stat`, `$1` is the
 * process's state (`Z` for a zombie), `$2` its parent and `$4` its session.
 *
 * The exit code is 0 when no process is left, 3 if none was found, and 1 if some survive for 3 s (60 tries).
 */
const killSessionScript = `
mark=$1 signal=$2
stat_of() { read -r stat 2>/dev/null <"/proc/$1/stat" || return 1; stat=\${stat##*) }; }
started_by_us() { [ "$1" = 0 ] || { read -r name 2>/dev/null <"/proc/$1/comm" && [ "$name" = quorate-agent ]; }; }
sessions=
for file in $(grep -lsxzF "${execMarkVariable}=$mark" /proc/[0-9]*/environ); do
  pid=\${file#/proc/}; pid=\${pid%/environ}
  stat_of "$pid" || continue
  set -- $stat
  if started_by_us "$2" || [ ! -d "/proc/$4" ]; then sessions="$sessions $4 "; fi
done
[ -n "$sessions" ] || exit 3
tries=0
while [ $tries -lt 60 ]; do
  found=
  for folder in /proc/[0-9]*; do
    stat_of "\${folder#/proc/}" || continue
    set -- $stat
    [ "$1" = Z ] && continue
    case "$sessions" in *" $4 "*) found="$found \${folder#/proc/}" ;; esac
  done
  [ -n "$found" ] || exit 0
  if [ $tries -eq 0 ]; then kill -s "$signal" $found 2>/dev/null; fi
  if [ $tries -ge 20 ]; then kill -s KILL $found 2>/dev/null; fi
  tries=$((tries + 1))
  sleep 0.05
done
exit 1
`;

/** A command that was started in a node. */
export interface NodeProcess {
  /** The value of the `QUORATE_EXEC` variable, which identifies the command's processes. */
  readonly execTag: string;
  /** The command's output and input. Without a tty, the output is multiplexed as described in `commands/demux.ts`. */
  readonly stream: Duplex;
  /** Queries the exit status. `code` is null while the command runs, or if the status is unknown. */
  readExitStatus(): Promise<{
    readonly running: boolean;
    readonly code: number | null;
    readonly outOfMemory?: true | undefined;
  }>;
  /** For the command `timeout` under the node's agent: lets its time run out now. */
  expire?(): void;
}

/** A command started through the engine's exec API rather than through the node's agent. */
export interface ExecSession extends NodeProcess {
  /** Changes the size of its terminal, in characters. */
  resize(cols: number, rows: number): Promise<void>;
}

export interface SessionOptions {
  readonly tty: boolean;
  /** Whether stdin is connected. If not, the command sees empty input. */
  readonly stdin: boolean;
  readonly environment?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** How an engine starts commands in its nodes. */
export interface NodeSessions {
  /** @throws LabError 'node/not-running' when the node is stopped or paused */
  start(nodeId: string, command: readonly string[], options: SessionOptions): Promise<ExecSession>;
  /** See `Engine.inspectNode`. */
  inspectNode(nodeId: string): Promise<FoundNode | null>;
}

/** Signals the processes of the command with this mark, until the command has ended or the deadline passes. */
export async function killSession(
  sessions: NodeSessions,
  nodeId: string,
  mark: string,
  signal: 'TERM' | 'HUP',
  stopCondition: { readonly hasEnded: () => boolean; readonly deadlineAt: number },
): Promise<void> {
  // Repeated, since the processes of a command that is just starting cannot be found yet.
  while (!stopCondition.hasEnded() && Date.now() < stopCondition.deadlineAt) {
    const command = ['sh', '-c', killSessionScript, 'sh', mark, signal];
    const killer = await sessions.start(nodeId, command, { tty: false, stdin: false });
    // Discard the output, so that the stream can close.
    killer.stream.resume();
    await new Promise<void>((resolve) => killer.stream.once('close', resolve));
  }
}

/**
 * Starts a watchdog in the node that terminates a session if Quorate exits, even by SIGKILL. The watchdog acts at the
 * end of its stdin, which comes when the connection to Quorate breaks. Only a command with a tty needs this, because
 * the engine would keep its terminal open forever. Any other command sees the end of its own input.
 * @returns a function that dismisses the watchdog by sending it a line. Call it when the command has ended, so that its
 *   background processes are left alone
 */
export async function startSessionWatchdog(sessions: NodeSessions, nodeId: string, mark: string): Promise<() => void> {
  const command = ['sh', '-c', `if read -r _; then exit 0; fi${killSessionScript}`, 'sh', mark, 'HUP'];
  const { stream } = await sessions.start(nodeId, command, { tty: false, stdin: true });
  stream.on('error', () => stream.destroy());
  stream.resume();
  return () => stream.end('over\n');
}
