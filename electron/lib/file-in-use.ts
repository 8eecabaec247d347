import fs from 'node:fs';
import { setTimeout } from 'node:timers/promises';

// Windows refuses to replace or remove a file that another process has open, and to rename a folder with such a file
// (nodejs/node issue 29481). Quorate's own readers, virus scanners and indexers hold a file only briefly, so these
// functions try again. On other systems the same error codes are permanent, and are thrown at once.

/** The pauses between attempts. Their sum of 3 s is well below the time that others wait for a state file's lock. */
const retryDelaysMs = [10, 20, 40, 80, 150, 200, 500, 500, 500, 500, 500];
const inUseCodes = ['EPERM', 'EACCES', 'EBUSY', 'ENOTEMPTY'];

const mayBeInUse = (error: unknown) =>
  process.platform === 'win32' && inUseCodes.includes((error as NodeJS.ErrnoException).code ?? '');

async function retryWhileInUse(operation: () => Promise<void>): Promise<void> {
  for (const delayMs of retryDelaysMs) {
    try {
      return await operation();
    } catch (error) {
      if (!mayBeInUse(error)) throw error;
    }
    await setTimeout(delayMs);
  }
  return operation();
}

function retryWhileInUseSync(operation: () => void): void {
  for (const delayMs of retryDelaysMs) {
    try {
      return operation();
    } catch (error) {
      if (!mayBeInUse(error)) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
  }
  return operation();
}

/** Like `rename` of `node:fs/promises`, but on Windows it waits for up to 3 s while a file is in use. */
export const renamePath = (from: fs.PathLike, to: fs.PathLike): Promise<void> =>
  retryWhileInUse(() => fs.promises.rename(from, to));

/** Removes a file, or a folder with its contents, if it exists. It waits like {@link renamePath}. */
export const removePath = (path: fs.PathLike): Promise<void> =>
  retryWhileInUse(() => fs.promises.rm(path, { recursive: true, force: true }));

/** Like {@link renamePath}, but blocks this process. */
export const renamePathSync = (from: fs.PathLike, to: fs.PathLike): void =>
  retryWhileInUseSync(() => fs.renameSync(from, to));

/** Like {@link removePath}, but blocks this process. */
export const removePathSync = (path: fs.PathLike): void =>
  retryWhileInUseSync(() => fs.rmSync(path, { recursive: true, force: true }));
