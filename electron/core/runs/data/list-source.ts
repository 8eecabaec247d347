import { constants, createReadStream } from 'node:fs';
import { access, readdir, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import type { DataEntry, DataSource } from '../../../../shared/rpc/transfer-data.ts';
import { createCannotReadError } from '../../../lib/files/read-text-file.ts';

/**
 * The size of the chunks in which a file is read. In Base64, a chunk stays below V8's threshold for large objects, so
 * its memory is reclaimed quickly.
 */
const chunkBytes = 90 * 1024;

/**
 * Lists the entries of a file, pipe or folder that is to be loaded, and checks that all of them can be
 * read. Symbolic links are followed.
 * @param unchangedSince a time after which no entry may have changed
 * @throws LabError 'input/invalid'
 */
export async function listDataSource(
  root: string,
  signal: AbortSignal,
  unchangedSince = Infinity,
): Promise<DataSource> {
  const entries: DataEntry[] = [];
  // `relativePath` is the path below the root, and is empty for the root itself.
  const addEntries = async (path: string, relativePath: string): Promise<void> => {
    // Only the root may be a pipe or a device. Inside a folder, such entries are skipped.
    const isRoot = relativePath === '';
    try {
      signal.throwIfAborted();
      const stats = await stat(path);
      await access(path, constants.R_OK);
      // Unlike the time of modification, this one is also new if an older file has been put in its place.
      if (stats.ctimeMs > unchangedSince)
        throw new LabError('input/invalid', `${path} has changed since the deploy.`, { field: 'file' });
      if (stats.isDirectory()) {
        entries.push({ path: relativePath, bytes: 0, read: null }); // A folder has no content to read.
        const names = (await readdir(path)).filter((name) => name !== '.git');
        for (const name of names.toSorted()) await addEntries(join(path, name), `${relativePath}/${name}`);
      } else if (stats.isFile() || isRoot)
        entries.push({ path: relativePath, bytes: stats.size, read: () => readBase64Chunks(path, signal) });
    } catch (error) {
      throw toReadError(path, error, signal);
    }
  };
  await addEntries(root, '');
  // A shell passes `<(COMMAND)` as a path such as /dev/fd/63.
  const isShellPipe = /^\/(?:dev|proc\/self)\/fd\//.test(root);
  const name = isShellPipe ? 'pipe' : basename(resolve(root)) || 'folder';
  return { name, entries };
}

async function* readBase64Chunks(path: string, signal: AbortSignal): AsyncGenerator<string> {
  try {
    for await (const part of createReadStream(path, { highWaterMark: chunkBytes, signal }))
      yield (part as Buffer).toString('base64');
  } catch (error) {
    throw toReadError(path, error, signal);
  }
}

function toReadError(path: string, error: unknown, signal: AbortSignal): LabError {
  if (signal.aborted) return new LabError('cancelled', 'Cancelled.');
  return error instanceof LabError ? error : createCannotReadError(path, error, 'file');
}
