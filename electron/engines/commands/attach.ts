import { LabError } from '../../../shared/errors.ts';
import type { AttachedProcess, AttachOptions } from '../node-access.ts';
import { AttachedStream } from './attached-stream.ts';
import type { NodeAgents } from './agents.ts';
import {
  startSessionWatchdog,
  killSession,
  type NodeProcess,
  type NodeSessions,
  type ExecSession,
} from '../node-sessions.ts';

/**
 * Starts a command in a node and attaches to its streams. A command with a terminal or the option `bypassesAgent` gets
 * its own engine exec; any other runs under the node's agent. `process.mark` is an id in the command's environment, by
 * which its processes are found and killed. Output is buffered until the first listener is added. When 64 KiB are
 * buffered, or while the stream is paused, nothing more is read, so the command blocks. The command is killed when the
 * signal aborts or this process exits, even by SIGKILL.
 * @throws LabError 'node/not-running'
 */
export async function attachToCommand(
  { sessions, agents }: { readonly sessions: NodeSessions; readonly agents: NodeAgents },
  id: string,
  command: readonly string[],
  options: AttachOptions,
): Promise<AttachedProcess> {
  const process: NodeProcess & Partial<ExecSession> =
    options.tty || options.bypassesAgent === true
      ? await sessions.start(id, command, { ...options, stdin: true })
      : await agents.start(id, command, { ...options, stdin: true });
  const attached = new AttachedStream(process.stream, options.tty, {
    kill: async (ended) =>
      void (await killSession(sessions, id, process.mark, 'HUP', { ended, until: Date.now() + 5000 })),
    exitCode: () => getFinalExitCode(sessions, id, process),
    resize: (cols, rows) => process.resize?.(cols, rows),
  });
  if (options.cols !== undefined && options.rows !== undefined) await attached.resize(options.cols, options.rows);
  // The watchdog is a process in the node that kills the terminal session if this process dies. Starting it fails if
  // the node has stopped in the meantime, in which case there is no session to watch.
  const watchdog = options.tty ? startSessionWatchdog(sessions, id, process.mark).catch(() => null) : null;
  attached.onEnd(() => void watchdog?.then((stopWatchdog) => stopWatchdog?.()));
  const onAbort = () => void attached.kill();
  options.signal?.addEventListener('abort', onAbort, { once: true });
  attached.onEnd(() => options.signal?.removeEventListener('abort', onAbort));
  if (options.signal?.aborted === true) await attached.kill();
  return attached;
}

/**
 * Exit codes that the engine reports for a command whose node died: 137 if the command was killed, and 126 if it had
 * only just started.
 */
const codesOfDeadNodes: ReadonlySet<number | null> = new Set([137, 126, null]);

/**
 * Returns the exit code of a command whose stream has closed, waiting up to a second for the engine to report it.
 * Returns null if the node died or the engine is unreachable.
 */
async function getFinalExitCode(sessions: NodeSessions, id: string, process: NodeProcess): Promise<number | null> {
  try {
    const deadlineAt = Date.now() + 1000;
    for (;;) {
      const { running, code } = await process.exitCode();
      if (!running || Date.now() > deadlineAt) {
        const diedWithNode = codesOfDeadNodes.has(code) && (await hasNodeDied(sessions, id));
        return diedWithNode ? null : code;
      }
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  } catch (error) {
    if (error instanceof LabError) return null;
    throw error;
  }
}

/**
 * Polls for half a second whether the node has stopped, since the engine reports the exit of a node's commands before
 * that of the node.
 */
async function hasNodeDied(sessions: NodeSessions, id: string): Promise<boolean> {
  const deadlineAt = Date.now() + 500;
  for (;;) {
    const node = await sessions.inspectNode(id);
    if (node === null || node.state === 'stopped') return true;
    if (Date.now() > deadlineAt) return false;
    await new Promise((resolve) => setTimeout(resolve, 25));
  }
}
