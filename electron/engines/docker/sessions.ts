import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import type { DockerApi } from './api.ts';
import { ExecExits } from './exec-exits.ts';
import { inspectNode } from './list.ts';
import { closeStreamOnExit } from './named-pipe.ts';
import type { PauseCoordinator } from './pause-coordinator.ts';
import { execMarkVariable, type NodeSessions, type ExecSession, type SessionOptions } from '../node-sessions.ts';

/** Creates the `NodeSessions` of a Docker-compatible engine, which starts commands with the exec API. */
export function createDockerSessions(api: DockerApi, pauses: PauseCoordinator): NodeSessions {
  const exits = api.isNamedPipe ? new ExecExits(api) : null;
  return {
    start: (id, command, options) => pauses.start(id, () => startSession(api, exits, id, command, options)),
    inspectNode: (id) => inspectNode(api, id),
  };
}

/**
 * The key sequence that detaches from a session. Docker and Podman cannot disable it, and they hold back its first key
 * until the next key arrives. The default first key is the common Ctrl+P, so this sequence starts with the rare Ctrl+^
 * instead.
 */
const detachKeys = 'ctrl-^,ctrl-],ctrl-_,ctrl-@,ctrl-^,ctrl-_,ctrl-],ctrl-@';

/** The part of the API that sessions need. */
type SessionApi = Pick<DockerApi, 'withClient' | 'hijack'>;

/**
 * Starts a command in a node: creates an exec, and then takes over the connection that starts it.
 * @param exits null unless the engine is on a named pipe, where a stream does not end by itself
 * @throws LabError 'node/not-running' when the node is stopped or paused
 */
async function startSession(
  api: SessionApi,
  exits: ExecExits | null,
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
  if (exits !== null)
    void closeStreamOnExit(stream, {
      isRunning: () => isExecRunning(api, execId),
      subscribe: (onPossibleExit, closed) => exits.subscribe({ nodeId: id, execId, onPossibleExit }, closed),
    });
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

/**
 * Whether a command still runs. An exec that the engine does not know was removed with its node.
 * @throws LabError if the engine does not say
 */
async function isExecRunning(api: SessionApi, execId: string): Promise<boolean> {
  try {
    return (await getExecStatus(api, execId)).running;
  } catch (error) {
    if (error instanceof LabError && error.code === 'engine/not-found') return false;
    throw error;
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
