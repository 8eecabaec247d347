import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import type { DockerApi } from './api.ts';
import { inspectNode } from './list.ts';
import type { PauseCoordinator } from './pause-coordinator.ts';
import { execMarkVariable, type NodeSessions, type ExecSession, type SessionOptions } from '../node-sessions.ts';

/** Creates the `NodeSessions` of a Docker-compatible engine, which starts commands with the exec API. */
export const createDockerSessions = (api: DockerApi, pauses: PauseCoordinator): NodeSessions => ({
  start: (id, command, options) => pauses.start(id, () => startSession(api, id, command, options)),
  inspectNode: (id) => inspectNode(api, id),
});

/**
 * The key sequence that detaches from a session. Docker and Podman cannot disable it, and they hold back its first key
 * until the next key arrives. The default first key is the common Ctrl+P, so this sequence starts with the rare Ctrl+^
 * instead.
 */
const detachKeys = 'ctrl-^,ctrl-],ctrl-_,ctrl-@,ctrl-^,ctrl-_,ctrl-],ctrl-@';

/** The part of the API that sessions need. */
type SessionApi = Pick<DockerApi, 'withClient' | 'hijack'> & Partial<Pick<DockerApi, 'isNamedPipe'>>;

/**
 * Starts a command in a node: creates an exec, and then takes over the connection that starts it.
 * @throws LabError 'node/not-running' when the node is stopped or paused
 */
export async function startSession(
  api: SessionApi,
  id: string,
  command: readonly string[],
  options: SessionOptions,
): Promise<ExecSession> {
  const { tty, stdin, environment, signal } = options;
  // This id goes into the command's environment, so that its processes can be found and killed.
  const execMarker = randomUUID();
  const purpose = 'run a command in the node';
  const signalOption = signal === undefined ? {} : { signal };
  const { id: execId } = await api.withClient({ purpose, ...signalOption }, (docker) =>
    docker.getContainer(id).exec({
      Cmd: [...command],
      Tty: tty,
      DetachKeys: detachKeys,
      AttachStdin: stdin,
      AttachStdout: true,
      AttachStderr: true,
      Env: Object.entries({ ...environment, [execMarkVariable]: execMarker }).map(
        ([name, value]) => `${name}=${value}`,
      ),
    }),
  );
  // Use `api.hijack`, because dockerode's `start` would pass its own option `hijack` on to the engine.
  const stream = await api.hijack({
    method: 'POST',
    path: `/exec/${execId}/start`,
    body: { Detach: false, Tty: tty },
    purpose,
    ...signalOption,
  });
  if (api.isNamedPipe === true) void closeStreamOnExit(stream, () => getExecStatus(api, execId));
  return {
    execTag: execMarker,
    stream,
    readExitStatus: () => getExecStatus(api, execId),
    resize: async (columns, rows) => {
      await api.withClient({ purpose: 'resize a terminal' }, (docker) =>
        docker.getExec(execId).resize({ w: columns, h: rows }),
      );
    },
  };
}

/** The bounds of the interval between polls of whether a command still runs. */
const pollIntervalMs = { min: 20, max: 500 };

/**
 * Closes a stream once its command has exited and all output has been read. This is needed on Windows named pipes,
 * where Node does not notice that the engine has ended the stream.
 */
export async function closeStreamOnExit(stream: Socket, getStatus: ExecSession['readExitStatus']): Promise<void> {
  let previousBytesRead = -1;
  for (let delayMs = pollIntervalMs.min; !stream.destroyed; delayMs = Math.min(delayMs * 2, pollIntervalMs.max)) {
    await setTimeout(delayMs);
    const { running } = await getStatus().catch(() => ({ running: false }));
    const isOutputDrained = stream.bytesRead === previousBytesRead && stream.readableLength === 0;
    previousBytesRead = stream.bytesRead;
    if (!running && isOutputDrained) stream.destroy();
  }
}

async function getExecStatus(
  api: Pick<SessionApi, 'withClient'>,
  execId: string,
): Promise<{ running: boolean; code: number | null }> {
  const response = await api.withClient({ purpose: 'read the exit code of a command' }, (docker) =>
    docker.getExec(execId).inspect(),
  );
  return { running: response.Running, code: response.Running ? null : response.ExitCode };
}
