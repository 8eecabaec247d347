import { constants, open as openFd } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

/** Where the bytes of a capture or a copy go. */
export interface Output {
  /** Resolves when there is room for more. False if nobody reads any more. */
  write(bytes: Buffer): Promise<boolean>;
  /** Returns the name of the file that has the bytes, if there is one. @param isGood false after a failure */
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

/** Opens a named pipe once it has a reader. A blocking call could not be ended by Ctrl-C. */
export async function openPipe(path: string | Buffer, signal: AbortSignal, onWait: () => void): Promise<Output> {
  const seconds = 60;
  for (let tries = 0; tries < seconds * 10; tries++) {
    const fd = await promisify(openFd)(path, constants.O_WRONLY | constants.O_NONBLOCK).catch(
      (error: NodeJS.ErrnoException) => (error.code === 'ENXIO' ? null : Promise.reject(error)),
    );
    if (fd !== null) {
      const pipe = new Socket({ fd, readable: false });
      // `write` reports a reader that is gone.
      const { write } = streamOutput(
        pipe.on('error', () => pipe.destroy()),
        signal,
      );
      return { write, close: () => Promise.resolve((pipe.destroy(), null)) };
    }
    if (tries === 0) onWait();
    await sleep(100, undefined, { signal });
  }
  throw Object.assign(new Error(`nobody has opened this pipe for reading within ${seconds} s`), { code: 'EPIPE' });
}

/**
 * Opens a named pipe or a device for writing.
 * @param onWait called if nobody reads the pipe yet
 * @throws the errors of `node:fs`
 */
export async function openSpecial(path: Buffer, signal: AbortSignal, onWait: () => void): Promise<Output> {
  if ((await stat(path)).isFIFO()) return openPipe(path, signal, onWait);
  const device = await open(path, constants.O_WRONLY | constants.O_NOCTTY);
  return {
    write: (bytes) => device.writeFile(bytes, { signal }).then(() => true),
    close: () => device.close().then(() => null),
  };
}

/**
 * The words in an error of `node:fs`, without the code and the path in e.g. `ENOSPC: no space left on device, write`.
 */
export const reasonOf = (thrown: unknown): string => (thrown as Error).message.replace(/^[A-Z]+: ([^,]*),.*/s, '$1');
