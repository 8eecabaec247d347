import { LabError } from '../../../shared/errors.ts';
import type { DockerApi } from './api.ts';
import type { FileTail } from '../../lib/file-end.ts';
import { readFirstTarFileTail, packTar, readTarFolder, listTarFolder } from '../../lib/tar.ts';

/**
 * Writes files owned by root into a container, and creates missing folders. Works even while the node is stopped.
 * @throws LabError 'input/invalid' for paths below `/run`, which is a tmpfs that the engine's archive API cannot write
 *   to
 */
export async function copyIntoContainer(
  api: DockerApi,
  containerId: string,
  files: readonly { readonly path: string; readonly content: string | Uint8Array; readonly mode: number }[],
): Promise<void> {
  for (const { path } of files) {
    if (!path.startsWith('/') || /^\/(var\/)?run\//.test(path)) {
      throw new LabError('input/invalid', `Files cannot be copied to ${path}.`, { field: 'path' });
    }
  }
  const archive = await packTar(
    files.map(({ path, content, mode }) => ({
      path: path.slice(1),
      content: typeof content === 'string' ? Buffer.from(content) : content,
      mode,
    })),
  );
  await api.withClient({ purpose: 'write files into the node' }, (docker) =>
    docker.getContainer(containerId).putArchive(archive, { path: '/' }),
  );
}

/**
 * Returns the last `maxBytes` of a file in a container, or null if it does not exist. The engine transfers the whole
 * file.
 */
export async function readContainerFileTail(
  api: DockerApi,
  containerId: string,
  path: string,
  maxBytes: number,
): Promise<FileTail | null> {
  const archive = await downloadArchive(api, containerId, path);
  return archive === null ? null : readFirstTarFileTail(archive, maxBytes);
}

/** Reads the regular files directly in a container's folder, keyed by name. Returns null if the path does not exist. */
export const readContainerFolder = (
  api: DockerApi,
  containerId: string,
  path: string,
): Promise<ReadonlyMap<string, Uint8Array> | null> => downloadAndParseFolder(api, containerId, path, readTarFolder);

/**
 * Lists the entries of a container's folder, or returns null if the path does not exist. The engine transfers
 * everything below the folder.
 */
export const listContainerFolder = (
  api: DockerApi,
  containerId: string,
  path: string,
): Promise<readonly string[] | null> => downloadAndParseFolder(api, containerId, path, listTarFolder);

/** Downloads a folder as a tar stream, and parses it. @param parseTar returns null if the path is not a folder */
async function downloadAndParseFolder<T>(
  api: DockerApi,
  containerId: string,
  path: string,
  parseTar: (archive: NodeJS.ReadableStream) => Promise<T | null>,
): Promise<T | null> {
  const archive = await downloadArchive(api, containerId, path);
  if (archive === null) return null;
  const contents = await parseTar(archive);
  if (contents === null) throw new LabError('input/invalid', `${path} is not a folder.`, { field: 'path' });
  return contents;
}

/** Downloads a file or folder as a tar stream. Returns null if the path does not exist. */
async function downloadArchive(
  api: DockerApi,
  containerId: string,
  path: string,
): Promise<NodeJS.ReadableStream | null> {
  try {
    return await api.withClient({ purpose: 'read a file of the node' }, (docker) =>
      docker.getContainer(containerId).getArchive({ path }),
    );
  } catch (error) {
    // The engine reports a missing container with the same status as a missing path.
    const isPathMissing =
      error instanceof LabError && error.code === 'engine/not-found' && !/no such container/i.test(error.detail ?? '');
    if (isPathMissing) return null;
    throw error;
  }
}
