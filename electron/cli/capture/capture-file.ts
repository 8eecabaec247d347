import { randomUUID } from 'node:crypto';
import { constants } from 'node:fs';
import { access, open, realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isatty } from 'node:tty';
import { LabError } from '../../../shared/errors.ts';
import { Drafts } from '../../lib/files/drafts.ts';
import { openPipe, reasonOf, type Output } from '../special-files.ts';

/**
 * Checks that a path can be written, and returns a function that opens it. An existing file is only replaced at a good
 * end; until then the packets are in a file beside it. Only the user can read a new file, since packets can have
 * passwords.
 * @param onWait called if it is a named pipe that nobody reads yet
 * @throws LabError 'input/invalid'
 */
export async function prepareFile(
  path: string,
  signal: AbortSignal,
  onWait: () => void,
): Promise<() => Promise<Output>> {
  const refuse = (thrown: unknown): never => {
    throw thrown instanceof LabError || signal.aborted ? thrown : unwritable(path, thrown, 'input/invalid');
  };
  const check = async () => {
    const found = await stat(path).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT' || path === '' || /[\\/]$/.test(path)) throw error;
      return null;
    });
    if (found?.isDirectory() === true) throw new Error('it is a folder');
    if (found?.isFIFO() === true) {
      const output = await openPipe(path, signal, onWait);
      return () => Promise.resolve(output);
    }
    if (found !== null) await access(path, constants.W_OK);
    if (found?.isFile() === false) return () => openFile(path, path).catch(refuse);
    const real = found === null ? path : await realpath(path);
    await access(dirname(real), constants.W_OK);
    return () => openFile(found === null ? path : `${real}.${randomUUID().slice(0, 8)}.part`, real).catch(refuse);
  };
  return check().catch(refuse);
}

async function openFile(written: string, wanted: string): Promise<Output> {
  const file = await open(written, 'w', 0o600);
  if (isatty(file.fd)) {
    await file.close();
    throw new Error('it is a terminal');
  }
  const fail = (thrown: unknown): never => {
    throw unwritable(written, thrown, 'command/failed');
  };
  return {
    write: (bytes) => file.writeFile(bytes).then(() => true, fail),
    close: async (isGood) => {
      await file.close().catch(fail);
      if (isGood && written !== wanted) await replace(wanted, written).catch(fail);
      return isGood ? wanted : written;
    },
  };
}

function replace(path: string, written: string): Promise<void> {
  const drafts = new Drafts();
  drafts.adopt(Buffer.from(written), Buffer.from(path));
  return Promise.resolve()
    .then(() => drafts.place())
    .finally(() => drafts.close());
}

function unwritable(path: string, thrown: unknown, code: 'input/invalid' | 'command/failed'): LabError {
  return new LabError(code, `Cannot write "${path}": ${reasonOf(thrown)}.`, { field: 'write', cause: thrown });
}
