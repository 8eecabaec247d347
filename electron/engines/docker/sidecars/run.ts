import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { json } from 'node:stream/consumers';
import { LabError } from '../../../../shared/errors.ts';
import { AttachedStream } from '../../commands/attached-stream.ts';
import type { AttachedProcess } from '../../node-access.ts';
import type { DockerApi } from '../api.ts';
import { closeStreamOnExit } from '../named-pipe.ts';
import { createSidecar, removeSidecar, type NamedSidecar } from './containers.ts';

/** A running sidecar (a helper container in a node's network namespace) with its streams. */
export interface StartedSidecar {
  readonly attached: AttachedProcess;
  /** Closes the streams and leaves the sidecar running. */
  detach(): void;
}

/**
 * Creates and starts a sidecar. Its streams are attached before it starts, so no output is missed. On failure, the
 * container is removed.
 * @throws LabError 'node/not-running' | 'engine/*'
 */
export async function startSidecar(
  api: DockerApi,
  engineKind: 'docker' | 'podman',
  spec: NamedSidecar,
): Promise<StartedSidecar> {
  const id = await createSidecar(api, engineKind, spec);
  const purpose = `start ${spec.name}`;
  const containerPath = `/containers/${id}`;
  const openStreams: (Socket | IncomingMessage)[] = [];
  const detach = () => openStreams.forEach((stream) => stream.destroy());
  try {
    const query = { stream: true, stdin: true, stdout: true, stderr: true };
    // `file` is the body, here an empty one. Without it the request would be chunked, and Podman would pass the last
    // chunk to the sidecar's stdin.
    const socket = await api.hijack({
      method: 'POST',
      path: `${containerPath}/attach`,
      query,
      file: Buffer.alloc(0),
      purpose,
    });
    openStreams.push(socket);
    // The sidecar removes itself on exit, so its exit code has to be requested before it starts.
    const waitResponse = await api.stream({
      method: 'POST',
      path: `${containerPath}/wait`,
      query: { condition: 'next-exit' },
      purpose,
    });
    openStreams.push(waitResponse);
    let isRunning = true;
    const exitCode = readExitCode(waitResponse).finally(() => (isRunning = false));
    const attached = new AttachedStream(socket, /* tty */ false, {
      kill: () => removeSidecar(api, id),
      readExitCode: () => exitCode,
    });
    await api.withClient({ purpose }, (docker) => docker.getContainer(id).start());
    // On a Windows named pipe, Node does not notice by itself that the stream has ended.
    if (api.isNamedPipe)
      void closeStreamOnExit(socket, {
        isRunning: () => Promise.resolve(isRunning),
        subscribe: (onExit) => void exitCode.then(onExit),
      });
    return { attached, detach };
  } catch (error) {
    detach();
    await removeSidecar(api, id);
    const isNodeDown = error instanceof LabError && /non[- ]running container|is restarting/i.test(error.detail ?? '');
    if (!isNodeDown) throw error;
    throw new LabError('node/not-running', `${spec.node.node} is not running.`, { cause: error });
  }
}

/** Reads the exit code from the response to a `wait` request. Returns null if the connection closes first. */
const readExitCode = (response: IncomingMessage): Promise<number | null> =>
  json(response).then(
    (value) => (value as { readonly StatusCode?: number }).StatusCode ?? null,
    () => null,
  );
