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
 * its own engine exec. Any other runs under the node's agent.
 *
 * Output is buffered until the first listener is added. When 64 KiB are buffered, or while the stream is paused,
 * nothing more is read, so the command blocks.
 *
 * The command is killed when the signal aborts, or when Quorate exits, even by SIGKILL.
 * @throws LabError 'node/not-running'
 */
export async function attachToCommand(
  { sessions, agents }: { readonly sessions: NodeSessions; readonly agents: NodeAgents },
  nodeId: string,
  argv: readonly string[],
  options: AttachOptions,
): Promise<AttachedProcess> {
  const nodeProcess: NodeProcess & Partial<ExecSession> =
    options.tty || options.bypassesAgent === true
      ? await sessions.start(nodeId, argv, { ...options, stdin: true })
      : await agents.start(nodeId, argv, { ...options, stdin: true });
  const attached = new AttachedStream(nodeProcess.stream, options.tty, {
    kill: async (hasEnded) =>
      void (await killSession(sessions, nodeId, nodeProcess.execTag, 'HUP', {
        hasEnded,
        deadlineAt: Date.now() + 5000,
      })),
    readExitCode: () => getFinalExitCode(sessions, nodeId, nodeProcess),
    resize: (cols, rows) => nodeProcess.resize?.(cols, rows),
  });
  if (options.cols !== undefined && options.rows !== undefined)
    await attached.resize(options.cols, options.rows).catch(async (error: unknown) => {
      // Nobody else can end the command, because the caller never gets it.
      await Promise.allSettled([attached.kill()]);
      throw error;
    });
  // The watchdog is a process in the node that kills the terminal session if Quorate dies. It fails to start if the
  // node has stopped in the meantime, and then there is no session to watch.
  const watchdogStart = options.tty
    ? startSessionWatchdog(sessions, nodeId, nodeProcess.execTag).catch(() => null)
    : null;
  attached.onEnd(() => void watchdogStart?.then((stopWatchdog) => stopWatchdog?.()));
  const onAbort = () => void attached.kill();
  options.signal?.addEventListener('abort', onAbort, { once: true });
  attached.onEnd(() => options.signal?.removeEventListener('abort', onAbort));
  if (options.signal?.aborted === true) await attached.kill();
  return attached;
}

/**
 * The exit codes that the engine may report for a command whose node died: 137 if the command was killed, 126 if it had
 * only just started, or none at all.
 */
const exitCodesAfterNodeDeath: ReadonlySet<number | null> = new Set([137, 126, null]);

/**
 * Returns the exit code of a command whose stream has closed, waiting up to a second for the engine to report it.
 * Returns null if the node died or the engine is unreachable.
 */
async function getFinalExitCode(
  sessions: NodeSessions,
  nodeId: string,
  nodeProcess: NodeProcess,
): Promise<number | null> {
  try {
    const deadlineAt = Date.now() + 1000;
    for (;;) {
      const { running, code } = await nodeProcess.readExitStatus();
      if (!running || Date.now() > deadlineAt) {
        const diedWithNode = exitCodesAfterNodeDeath.has(code) && (await hasNodeDied(sessions, nodeId));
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
 * Whether the node stops within half a second. The wait is needed since the engine reports the exit of a node's
 * commands before that of the node.
 */
async function hasNodeDied(sessions: NodeSessions, nodeId: string): Promise<boolean> {
  const deadlineAt = Date.now() + 500;
  for (;;) {
    const node = await sessions.inspectNode(nodeId);
    if (node === null || node.state === 'stopped') return true;
    if (Date.now() > deadlineAt) return false;
    await new Promise((resolve) => setTimeout(resolve, 25));
  }
}
