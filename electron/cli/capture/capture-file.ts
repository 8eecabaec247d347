import { randomUUID } from 'node:crypto';
import { constants, open as openFd } from 'node:fs';
import { access, open, realpath, rename, stat } from 'node:fs/promises';
import { Socket } from 'node:net';
import { dirname } from 'node:path';
import type { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { promisify } from 'node:util';
import { LabError } from '../../../shared/errors.ts';

/** Where the bytes of a capture go. */
export interface Output {
  /** Resolves when there is room for more. False if nobody reads any more. */
  write(bytes: Buffer): Promise<boolean>;
  /** Returns the name of the file that has the packets, if there is one. @param isGood false after a failure */
  close(isGood: boolean): Promise<string | null>;
}

/** A pipe or stdout. After the signal, a reader that is stuck is not waited for. */
export function streamOutput(stream: Writable, signal: AbortSignal): Output {
  const write = (bytes: Buffer) =>
    new Promise<boolean>((resolve) => {
      const settle = (isRead: boolean) => {
        signal.removeEventListener('abort', giveUp);
        resolve(isRead);
      };
      const giveUp = () => void setTimeout(() => settle(false), 1000).unref();
      if (signal.aborted) giveUp();
      else signal.addEventListener('abort', giveUp);
      stream.write(bytes, (error) => settle(!error));
    });
  return { write, close: () => Promise.resolve(null) };
}

/**
 * Checks that a path can be written, and returns a function that opens it. An existing file is only replaced at a good end; until then the packets
 * are in a file beside it. Only the user can read a new file, since packets can have passwords.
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
      if (isGood && written !== wanted) await rename(written, wanted).catch(fail);
      return isGood ? wanted : written;
    },
  };
}

/** A blocking call could not be ended by Ctrl-C. */
async function openPipe(path: string, signal: AbortSignal, onWait: () => void): Promise<Output> {
  const seconds = 60;
  for (let tries = 0; tries < seconds * 10; tries++) {
    const fd = await promisify(openFd)(path, constants.O_WRONLY | constants.O_NONBLOCK).catch(
      (error: NodeJS.ErrnoException) => (error.code === 'ENXIO' ? null : Promise.reject(error)),
    );
    if (fd !== null) {
      const pipe = new Socket({ fd, readable: false });
      // `write` reports a reader that is gone.
      return streamOutput(
        pipe.on('error', () => pipe.destroy()),
        signal,
      );
    }
    if (tries === 0) onWait();
    await sleep(100, undefined, { signal });
  }
  throw new Error(`nobody has opened this pipe for reading within ${seconds} s`);
}

function unwritable(path: string, thrown: unknown, code: 'input/invalid' | 'command/failed'): LabError {
  // E.g. `ENOSPC: no space left on device, write`.
  const why = (thrown as Error).message.replace(/^[A-Z]+: ([^,]*),.*/s, '$1');
  return new LabError(code, `Cannot write "${path}": ${why}.`, { field: 'write', cause: thrown });
}
