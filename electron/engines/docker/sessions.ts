import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import type { DockerApi } from './api.ts';
import { inspectNode } from './list.ts';
import type { Pauses } from './pauses.ts';
import { markName, type NodeSessions, type Session, type SessionOptions } from '../node-sessions.ts';

/** Starts commands as execs of containers. */
export const dockerSessions = (api: DockerApi, pauses: Pauses): NodeSessions => ({
  start: (id, command, options) => pauses.start(id, () => startSession(api, id, command, options)),
  look: (id) => inspectNode(api, id),
});

/**
 * The engines end a session at a sequence of keys that cannot be turned off, and hold back its beginning until the next
 * key. By default that is Ctrl+P. Ctrl+^ is the least used one, and no text has this sequence.
 */
const detachKeys = 'ctrl-^,ctrl-],ctrl-_,ctrl-@,ctrl-^,ctrl-_,ctrl-],ctrl-@';

/** The part of the API that sessions need. */
type SessionApi = Pick<DockerApi, 'ask' | 'hijack'> & Partial<Pick<DockerApi, 'isPipe'>>;

/** Starts a command through the engine. @throws LabError 'node/not-running' when the node is stopped or paused */
export async function startSession(
  api: SessionApi,
  id: string,
  command: readonly string[],
  options: SessionOptions,
): Promise<Session> {
  const { tty, stdin, environment, signal } = options;
  const mark = randomUUID();
  const what = 'run a command in the node';
  const cancelling = signal === undefined ? {} : { signal };
  const { id: execId } = await api.ask({ what, ...cancelling }, (docker) =>
    docker.getContainer(id).exec({
      Cmd: [...command],
      Tty: tty,
      DetachKeys: detachKeys,
      AttachStdin: stdin,
      AttachStdout: true,
      AttachStderr: true,
      Env: Object.entries({ ...environment, [markName]: mark }).map(([name, value]) => `${name}=${value}`),
    }),
  );
  // dockerode's `start` would send its own option `hijack` to the engine.
  const stream = await api.hijack({
    method: 'POST',
    path: `/exec/${execId}/start`,
    body: { Detach: false, Tty: tty },
    what,
    ...cancelling,
  });
  if (api.isPipe === true) void endWithCommand(stream, () => exitCode(api, execId));
  return {
    mark,
    stream,
    exitCode: () => exitCode(api, execId),
    resize: async (w, h) => {
      await api.ask({ what: 'resize a terminal' }, (docker) => docker.getExec(execId).resize({ w, h }));
    },
  };
}

/** Milliseconds between two questions whether a command still runs. */
const pipePoll = { first: 20, most: 500 };

/**
 * Closes a stream when its command has ended and all output was read. For connections on which the engine's own end is
 * not seen.
 */
export async function endWithCommand(stream: Socket, ask: Session['exitCode']): Promise<void> {
  let readBefore = -1;
  for (let wait = pipePoll.first; !stream.destroyed; wait = Math.min(wait * 2, pipePoll.most)) {
    await setTimeout(wait);
    const { running } = await ask().catch(() => ({ running: false }));
    const isComplete = stream.bytesRead === readBefore && stream.readableLength === 0;
    readBefore = stream.bytesRead;
    if (!running && isComplete) stream.destroy();
  }
}

async function exitCode(
  api: Pick<SessionApi, 'ask'>,
  execId: string,
): Promise<{ running: boolean; code: number | null }> {
  const answer = await api.ask({ what: 'read the exit code of a command' }, (docker) =>
    docker.getExec(execId).inspect(),
  );
  return { running: answer.Running, code: answer.Running ? null : answer.ExitCode };
}
