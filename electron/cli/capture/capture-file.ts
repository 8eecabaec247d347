import { randomUUID } from 'node:crypto';
import { constants } from 'node:fs';
import { access, open, realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isatty } from 'node:tty';
import { LabError } from '../../../shared/errors.ts';
import { FileDrafts } from '../../lib/files/drafts.ts';
import { openPipe, describeFsError, type ByteOutput } from '../special-files.ts';

/**
 * Checks that the output file of a capture can be written, and returns a function that opens it. An existing file is
 * replaced only if the capture succeeds; until then the packets go to a `.part` file beside it. A new file is readable
 * only by the user, since packets can contain passwords.
 * @param onWait called if the path is a named pipe that has no reader yet
 * @throws LabError 'input/invalid'
 */
export async function prepareCaptureFile(
  path: string,
  signal: AbortSignal,
  onWait: () => void,
): Promise<() => Promise<ByteOutput>> {
  const refuse = (thrown: unknown): never => {
    throw thrown instanceof LabError || signal.aborted ? thrown : createWriteError(path, thrown, 'input/invalid');
  };
  const check = async () => {
    const stats = await stat(path).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT' || path === '' || /[\\/]$/.test(path)) throw error;
      return null;
    });
    if (stats?.isDirectory() === true) throw new Error('it is a folder');
    if (stats?.isFIFO() === true) {
      const output = await openPipe(path, signal, onWait);
      return () => Promise.resolve(output);
    }
    if (stats !== null) await access(path, constants.W_OK);
    if (stats?.isFile() === false) return () => openFile(path, path).catch(refuse);
    const realPath = stats === null ? path : await realpath(path);
    await access(dirname(realPath), constants.W_OK);
    return () =>
      openFile(stats === null ? path : `${realPath}.${randomUUID().slice(0, 8)}.part`, realPath).catch(refuse);
  };
  return check().catch(refuse);
}

/** Opens `writePath`. If the capture succeeds, closing the output moves that file to `targetPath`. */
async function openFile(writePath: string, targetPath: string): Promise<ByteOutput> {
  const file = await open(writePath, 'w', 0o600);
  if (isatty(file.fd)) {
    await file.close();
    throw new Error('it is a terminal');
  }
  const fail = (thrown: unknown): never => {
    throw createWriteError(writePath, thrown, 'command/failed');
  };
  return {
    write: (bytes) => file.writeFile(bytes).then(() => true, fail),
    close: async (succeeded) => {
      await file.close().catch(fail);
      if (succeeded && writePath !== targetPath) await replaceFile(targetPath, writePath).catch(fail);
      return succeeded ? targetPath : writePath;
    },
  };
}

function replaceFile(path: string, writePath: string): Promise<void> {
  const drafts = new FileDrafts();
  drafts.adopt(Buffer.from(writePath), Buffer.from(path));
  return Promise.resolve()
    .then(() => drafts.commit())
    .finally(() => drafts.close());
}

function createWriteError(path: string, thrown: unknown, code: 'input/invalid' | 'command/failed'): LabError {
  return new LabError(code, `Cannot write "${path}": ${describeFsError(thrown)}.`, { field: 'write', cause: thrown });
}
