import type { Duplex } from 'node:stream';
import type { FoundNode } from './found.ts';

/** Environment variable that identifies the processes of a command in the node. */
export const markName = 'QUORATE_EXEC';

/**
 * Shell script that ends the session of a command. The engine API cannot kill an exec (moby/moby#35703), and the
 * command's process id inside the node is unknown. But its first process has no parent there (ppid 0) or the node's
 * agent, leads its own session, and has the mark in its environment. A daemon that the command started has left that
 * session and keeps running, as it does when a terminal is closed. Arguments: mark, first signal. Sends the signal,
 * waits up to 1 s, then sends KILL. Exits with 0 when no process is left, 3 if none was found.
 */
const endSession = `
mark=$1 signal=$2
stat_of() { read -r stat 2>/dev/null <"/proc/$1/stat" || return 1; stat=\${stat##*) }; }
started_by_us() { [ "$1" = 0 ] || { read -r name 2>/dev/null <"/proc/$1/comm" && [ "$name" = quorate-agent ]; }; }
sessions=
for file in $(grep -lsxzF "${markName}=$mark" /proc/[0-9]*/environ); do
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
  /** Value of the variable that marks its processes. */
  readonly mark: string;
  /** Reads its output, framed as `commands/demux.ts` says unless it has a tty; writes its input. */
  readonly stream: Duplex;
  /** Its code is null while it runs, and if it is not known how it ended. */
  exitCode(): Promise<{
    readonly running: boolean;
    readonly code: number | null;
    readonly outOfMemory?: true | undefined;
  }>;
}

/** A command that the engine itself started. */
export interface Session extends NodeProcess {
  /** Changes the size of its terminal, in characters. */
  resize(cols: number, rows: number): Promise<void>;
}

export interface SessionOptions {
  readonly tty: boolean;
  /** Whether the command reads its input; otherwise that is empty. */
  readonly stdin: boolean;
  readonly environment?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** How an engine starts commands in its nodes. */
export interface NodeSessions {
  /** @throws LabError 'node/not-running' when the node is stopped or paused */
  start(id: string, command: readonly string[], options: SessionOptions): Promise<Session>;
  /** See `Engine.look`. */
  look(id: string): Promise<FoundNode | null>;
}

/** Kills the processes of a session until `ended` returns true or the limit is reached. */
export async function killSession(
  sessions: NodeSessions,
  id: string,
  mark: string,
  signal: 'TERM' | 'HUP',
  limit: { readonly ended: () => boolean; readonly until: number },
): Promise<void> {
  // Repeated, since the processes of a command that is just starting cannot be found yet.
  while (!limit.ended() && Date.now() < limit.until) {
    const command = ['sh', '-c', endSession, 'sh', mark, signal];
    const killer = await sessions.start(id, command, { tty: false, stdin: false });
    killer.stream.resume();
    await new Promise<void>((resolve) => killer.stream.once('close', resolve));
  }
}

/**
 * Makes the node end a session by itself when this process is gone, even if it was killed: a command in the node waits
 * for the end of its input, which comes when the connection breaks. Only needed with a tty, whose terminal the engine
 * would keep open forever. A command without one sees the end of its own input.
 * @returns a function to call when the session has ended, so that its background processes are left alone
 */
export async function guardSession(sessions: NodeSessions, id: string, mark: string): Promise<() => void> {
  const command = ['sh', '-c', `if read -r _; then exit 0; fi${endSession}`, 'sh', mark, 'HUP'];
  const { stream } = await sessions.start(id, command, { tty: false, stdin: true });
  stream.on('error', () => stream.destroy());
  stream.resume();
  return () => stream.end('over\n');
}
