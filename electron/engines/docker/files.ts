import { LabError } from '../../../shared/errors.ts';
import type { DockerApi } from './api.ts';
import type { FileEnd } from '../../lib/file-end.ts';
import { firstTarFile, packTar, tarFolder, tarNames } from '../../lib/tar.ts';

/**
 * Writes files owned by root, and creates missing folders. Also works while the node is stopped.
 * @throws LabError 'input/invalid' for paths below `/run`, which is a tmpfs that the engine's archive call
 * cannot write to
 */
export async function copyInto(
  api: DockerApi,
  id: string,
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
  await api.ask({ what: 'write files into the node' }, (docker) =>
    docker.getContainer(id).putArchive(archive, { path: '/' }),
  );
}

/** See `NodeAccess.copyEndFrom`. The engine sends all of the file. */
export async function copyEndFrom(api: DockerApi, id: string, path: string, most: number): Promise<FileEnd | null> {
  const archive = await archiveOf(api, id, path);
  return archive === null ? null : firstTarFile(archive, most);
}

/** See `NodeAccess.copyFolderFrom`. */
export const copyFolderFrom = (
  api: DockerApi,
  id: string,
  path: string,
): Promise<ReadonlyMap<string, Uint8Array> | null> => readFolder(api, id, path, tarFolder);

/** See `NodeAccess.namesIn`. The engine sends all that is below the folder. */
export const namesIn = (api: DockerApi, id: string, path: string): Promise<readonly string[] | null> =>
  readFolder(api, id, path, tarNames);

async function readFolder<T>(
  api: DockerApi,
  id: string,
  path: string,
  read: (archive: NodeJS.ReadableStream) => Promise<T | null>,
): Promise<T | null> {
  const archive = await archiveOf(api, id, path);
  if (archive === null) return null;
  const found = await read(archive);
  if (found === null) throw new LabError('input/invalid', `${path} is not a folder.`, { field: 'path' });
  return found;
}

/** A tar of a file or folder; null if there is none. */
async function archiveOf(api: DockerApi, id: string, path: string): Promise<NodeJS.ReadableStream | null> {
  try {
    return await api.ask({ what: 'read a file of the node' }, (docker) => docker.getContainer(id).getArchive({ path }));
  } catch (error) {
    if (
      error instanceof LabError &&
      error.code === 'engine/not-found' &&
      !/no such container/i.test(error.detail ?? '')
    ) {
      return null;
    }
    throw error;
  }
}
