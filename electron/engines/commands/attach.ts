import { LabError } from '../../../shared/errors.ts';
import type { Attached, AttachOptions } from '../node-access.ts';
import { AttachedStream } from './attached-stream.ts';
import type { NodeAgents } from './agents.ts';
import { guardSession, killSession, type NodeProcess, type NodeSessions, type Session } from '../node-sessions.ts';

/**
 * Starts a command with its streams. Output is buffered until the first listener is added. At 64 KiB, and while paused,
 * nothing more is read, so the command blocks. It is killed when the signal fires or when this process ends, even if
 * this process is killed.
 * @throws LabError 'node/not-running'
 */
export async function attach(
  { sessions, agents }: { readonly sessions: NodeSessions; readonly agents: NodeAgents },
  id: string,
  command: readonly string[],
  options: AttachOptions,
): Promise<Attached> {
  const process: NodeProcess & Partial<Session> =
    options.tty || options.direct === true
      ? await sessions.start(id, command, { ...options, stdin: true })
      : await agents.start(id, command, { ...options, stdin: true });
  const attached = new AttachedStream(process.stream, options.tty, {
    kill: async (ended) =>
      void (await killSession(sessions, id, process.mark, 'HUP', { ended, until: Date.now() + 5000 })),
    exitCode: () => lastCode(sessions, id, process),
    resize: (cols, rows) => process.resize?.(cols, rows),
  });
  if (options.cols !== undefined && options.rows !== undefined) await attached.resize(options.cols, options.rows);
  // Fails if the node has ended in the meantime. Then there is no session to guard.
  const guard = options.tty ? guardSession(sessions, id, process.mark).catch(() => null) : null;
  attached.onEnd(() => void guard?.then((release) => release?.()));
  const onAbort = () => void attached.kill();
  options.signal?.addEventListener('abort', onAbort, { once: true });
  attached.onEnd(() => options.signal?.removeEventListener('abort', onAbort));
  if (options.signal?.aborted === true) await attached.kill();
  return attached;
}

/**
 * Exit codes that the engine reports for a command whose node died: 137 for a killed one, 126 for one that had just
 * started.
 */
const codesOfDeadNodes: ReadonlySet<number | null> = new Set([137, 126, null]);

/** Null if the command ended because its node died, or if the engine is unreachable. */
async function lastCode(sessions: NodeSessions, id: string, process: NodeProcess): Promise<number | null> {
  try {
    const until = Date.now() + 1000;
    for (;;) {
      const { running, code } = await process.exitCode();
      if (!running || Date.now() > until)
        return codesOfDeadNodes.has(code) && (await nodeDied(sessions, id)) ? null : code;
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  } catch (error) {
    if (error instanceof LabError) return null;
    throw error;
  }
}

/** Checks for half a second, since the engine reports the end of a node's commands before the end of the node. */
async function nodeDied(sessions: NodeSessions, id: string): Promise<boolean> {
  const until = Date.now() + 500;
  for (;;) {
    const node = await sessions.look(id);
    if (node === null || node.state === 'stopped') return true;
    if (Date.now() > until) return false;
    await new Promise((resolve) => setTimeout(resolve, 25));
  }
}
