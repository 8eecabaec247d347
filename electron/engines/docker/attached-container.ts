import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { json } from 'node:stream/consumers';
import { AttachedStream } from '../commands/attached-stream.ts';
import type { AttachedProcess } from '../node-access.ts';
import type { DockerApi } from './api.ts';
import { closeStreamOnExit } from './named-pipe.ts';
import { removeUntilGone } from './remove-container.ts';

/** A running helper container with its streams. */
export interface AttachedContainer {
  readonly attached: AttachedProcess;
  /** Closes the streams and leaves the container running. */
  detach(): void;
}

/**
 * Starts a helper container that has been created with an open stdin. Its streams are attached before it starts, so no
 * output is missed. On failure, the container is removed, unless `isKeptOnFailure` leaves that to the caller.
 * @throws LabError 'engine/*'
 */
export async function startAttachedContainer(
  api: DockerApi,
  id: string,
  purpose: string,
  { isKeptOnFailure = false } = {},
): Promise<AttachedContainer> {
  const containerPath = `/containers/${id}`;
  const openStreams: (Socket | IncomingMessage)[] = [];
  const detach = () => openStreams.forEach((stream) => stream.destroy());
  try {
    const query = { stream: true, stdin: true, stdout: true, stderr: true };
    // `file` is the body, here an empty one. Without it the request would be chunked, and Podman would pass the last
    // chunk to the container's stdin.
    const socket = await api.hijack({
      method: 'POST',
      path: `${containerPath}/attach`,
      query,
      file: Buffer.alloc(0),
      purpose,
    });
    openStreams.push(socket);
    // The container may remove itself on exit, so its exit code has to be requested before it starts.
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
      kill: () => removeHelperContainer(api, id),
      readExitCode: () => exitCode,
    });
    await api.withClient({ purpose, timeout: 60_000 }, (docker) => docker.getContainer(id).start());
    // On a Windows named pipe, Node does not notice by itself that the stream has ended.
    if (api.isNamedPipe)
      void closeStreamOnExit(socket, {
        isRunning: () => Promise.resolve(isRunning),
        subscribe: (onExit) => void exitCode.then(onExit),
      });
    return { attached, detach };
  } catch (error) {
    detach();
    if (!isKeptOnFailure) await removeHelperContainer(api, id);
    throw error;
  }
}

/** Reads the exit code from the response to a `wait` request. Returns null if the connection closes first. */
const readExitCode = (response: IncomingMessage): Promise<number | null> =>
  json(response).then(
    (value) => (value as { readonly StatusCode?: number }).StatusCode ?? null,
    () => null,
  );

/**
 * Kills and removes a helper container, with its anonymous volumes. Resolves when it is gone, even if it was already
 * removing itself.
 */
export async function removeHelperContainer(api: DockerApi, idOrName: string): Promise<void> {
  const options = { purpose: 'remove a helper container', acceptedStatuses: [404], timeout: 60_000 };
  await removeUntilGone(api, idOrName, () =>
    api.withClient(options, (docker) => docker.getContainer(idOrName).remove({ force: true, v: true })),
  );
}
