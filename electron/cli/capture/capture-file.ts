import { randomUUID } from 'node:crypto';
import { constants } from 'node:fs';
import { access, open, realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isatty } from 'node:tty';
import { LabError } from '../../../shared/errors.ts';
import { describeFsError, FileDrafts } from '../../lib/files/drafts.ts';
import { openPipe, type ByteOutput } from '../special-files.ts';

/**
 * Checks that the output file of a capture can be written, and returns a function that opens it. The cases are:
 * - A named pipe is opened right here, after waiting for a reader.
 * - A device or a new file is written directly. A new file is readable only by the user, since packets can contain
 *   passwords.
 * - An existing file is replaced only if the capture succeeds. Until then the packets go to a `.part` file beside it.
 * @throws LabError 'input/invalid'
 */
export async function prepareCaptureFile(
  path: string,
  signal: AbortSignal,
  onWaitingForPipeReader: () => void,
): Promise<() => Promise<ByteOutput>> {
  const throwInvalidPath = (thrown: unknown): never => {
    throw thrown instanceof LabError || signal.aborted ? thrown : createWriteError(path, thrown, 'input/invalid');
  };
  const checkAndCreateOpener = async () => {
    const stats = await stat(path).catch((error: NodeJS.ErrnoException) => {
      // A missing file will be created. An empty path, or a path that ends in a slash, cannot name a file.
      const canNameFile = path !== '' && !/[\\/]$/.test(path);
      if (error.code !== 'ENOENT' || !canNameFile) throw error;
      return null;
    });
    if (stats?.isDirectory() === true) throw new Error('it is a folder');
    if (stats?.isFIFO() === true) {
      const output = await openPipe(path, signal, onWaitingForPipeReader);
      return () => Promise.resolve(output);
    }
    const isNewFile = stats === null;
    const isDevice = stats?.isFile() === false;
    if (!isNewFile) await access(path, constants.W_OK);
    if (isDevice) return () => openFile(path, path).catch(throwInvalidPath);
    const realPath = isNewFile ? path : await realpath(path);
    await access(dirname(realPath), constants.W_OK);
    if (isNewFile) return () => openFile(path, realPath).catch(throwInvalidPath);
    return () => openFile(`${realPath}.${randomUUID().slice(0, 8)}.part`, realPath).catch(throwInvalidPath);
  };
  return checkAndCreateOpener().catch(throwInvalidPath);
}

/** Opens `writePath`. If the capture succeeds, closing the output moves that file to `targetPath`. */
async function openFile(writePath: string, targetPath: string): Promise<ByteOutput> {
  const file = await open(writePath, 'w', 0o600);
  if (isatty(file.fd)) {
    await file.close();
    throw new Error('it is a terminal');
  }
  const throwWriteFailure = (thrown: unknown): never => {
    throw createWriteError(writePath, thrown, 'command/failed');
  };
  return {
    write: (bytes) => file.writeFile(bytes).then(() => true, throwWriteFailure),
    close: async (succeeded) => {
      await file.close().catch(throwWriteFailure);
      if (succeeded && writePath !== targetPath) await replaceFile(targetPath, writePath).catch(throwWriteFailure);
      return succeeded ? targetPath : writePath;
    },
  };
}

/** Moves the finished temporary file at `writePath` over the file at `targetPath`. */
function replaceFile(targetPath: string, writePath: string): Promise<void> {
  const drafts = new FileDrafts();
  drafts.adopt(Buffer.from(writePath), Buffer.from(targetPath));
  return Promise.resolve()
    .then(() => drafts.commit())
    .finally(() => drafts.close());
}

function createWriteError(path: string, thrown: unknown, code: 'input/invalid' | 'command/failed'): LabError {
  return new LabError(code, `Cannot write "${path}": ${describeFsError(thrown)}.`, { field: 'write', cause: thrown });
}
