import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import type { DockerApi } from './api.ts';
import { inspectNode } from './list.ts';
import type { PauseCoordinator } from './pause-coordinator.ts';
import { execMarkerVariable, type NodeSessions, type ExecSession, type SessionOptions } from '../node-sessions.ts';

/** Creates the `NodeSessions` of a Docker-compatible engine, which starts commands with the exec API. */
export const createDockerSessions = (api: DockerApi, pauses: PauseCoordinator): NodeSessions => ({
  start: (id, command, options) => pauses.start(id, () => startSession(api, id, command, options)),
  inspectNode: (id) => inspectNode(api, id),
});

/**
 * The key sequence that detaches from a session. Docker and Podman cannot disable it, and they hold back its first key
 * until the next one arrives. By default that is Ctrl+P, so this sequence starts with the rarely used Ctrl+^ and occurs
 * in no text.
 */
const detachKeys = 'ctrl-^,ctrl-],ctrl-_,ctrl-@,ctrl-^,ctrl-_,ctrl-],ctrl-@';

/** The part of the API that sessions need. */
type SessionApi = Pick<DockerApi, 'withClient' | 'hijack'> & Partial<Pick<DockerApi, 'isPipe'>>;

/**
 * Starts a command in a node: creates an exec, and then takes over the connection that starts it. The returned `mark`
 * is an id in the command's environment, by which its processes can be found and killed.
 * @throws LabError 'node/not-running' when the node is stopped or paused
 */
export async function startSession(
  api: SessionApi,
  id: string,
  command: readonly string[],
  options: SessionOptions,
): Promise<ExecSession> {
  const { tty, stdin, environment, signal } = options;
  const mark = randomUUID();
  const what = 'run a command in the node';
  const signalOption = signal === undefined ? {} : { signal };
  const { id: execId } = await api.withClient({ purpose: what, ...signalOption }, (docker) =>
    docker.getContainer(id).exec({
      Cmd: [...command],
      Tty: tty,
      DetachKeys: detachKeys,
      AttachStdin: stdin,
      AttachStdout: true,
      AttachStderr: true,
      Env: Object.entries({ ...environment, [execMarkerVariable]: mark }).map(([name, value]) => `${name}=${value}`),
    }),
  );
  // dockerode's `start` would send its own option `hijack` to the engine.
  const stream = await api.hijack({
    method: 'POST',
    path: `/exec/${execId}/start`,
    body: { Detach: false, Tty: tty },
    purpose: what,
    ...signalOption,
  });
  if (api.isPipe === true) void closeStreamOnExit(stream, () => exitCode(api, execId));
  return {
    mark,
    stream,
    exitCode: () => exitCode(api, execId),
    resize: async (w, h) => {
      await api.withClient({ purpose: 'resize a terminal' }, (docker) => docker.getExec(execId).resize({ w, h }));
    },
  };
}

/** The first and the longest interval between polls of whether a command still runs. */
const pipePollMs = { first: 20, most: 500 };

/**
 * Closes a stream once its command has exited and all output has been read. This is needed on Windows named pipes,
 * where Node does not notice that the engine has ended the stream.
 */
export async function closeStreamOnExit(stream: Socket, getStatus: ExecSession['exitCode']): Promise<void> {
  let previousBytesRead = -1;
  for (let delayMs = pipePollMs.first; !stream.destroyed; delayMs = Math.min(delayMs * 2, pipePollMs.most)) {
    await setTimeout(delayMs);
    const { running } = await getStatus().catch(() => ({ running: false }));
    const isOutputDrained = stream.bytesRead === previousBytesRead && stream.readableLength === 0;
    previousBytesRead = stream.bytesRead;
    if (!running && isOutputDrained) stream.destroy();
  }
}

async function exitCode(
  api: Pick<SessionApi, 'withClient'>,
  execId: string,
): Promise<{ running: boolean; code: number | null }> {
  const response = await api.withClient({ purpose: 'read the exit code of a command' }, (docker) =>
    docker.getExec(execId).inspect(),
  );
  return { running: response.Running, code: response.Running ? null : response.ExitCode };
}
