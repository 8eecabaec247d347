import { constants, open as openFd } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

/** The destination of the bytes of `quorate capture` or `quorate cp`: a file, a pipe, a device or stdout. */
export interface ByteOutput {
  /** Resolves when the destination can take more bytes: to true, or to false if its reader is gone. */
  write(bytes: Buffer): Promise<boolean>;
  /**
   * Closes the destination. Returns the path of the file that holds the bytes, or null if it is not a file.
   * @param succeeded false after a failure
   */
  close(succeeded: boolean): Promise<string | null>;
}

/**
 * Wraps a pipe or stdout as an output. Once `signal` has aborted, a write waits at most one second for a stalled
 * reader.
 */
export function createStreamOutput(stream: Writable, signal: AbortSignal): ByteOutput {
  const write = (bytes: Buffer) =>
    new Promise<boolean>((resolve) => {
      const settle = (isWritten: boolean) => {
        signal.removeEventListener('abort', startAbortTimer);
        resolve(isWritten);
      };
      const startAbortTimer = () => void setTimeout(() => settle(false), 1000).unref();
      if (signal.aborted) startAbortTimer();
      else signal.addEventListener('abort', startAbortTimer);
      stream.write(bytes, (error) => settle(!error));
    });
  return { write, close: () => Promise.resolve(null) };
}

/**
 * Opens a named pipe for writing once it has a reader. It polls, because Ctrl-C could not interrupt a blocking `open`.
 */
export async function openPipe(path: string | Buffer, signal: AbortSignal, onWait: () => void): Promise<ByteOutput> {
  const timeoutSeconds = 60;
  const pollIntervalMs = 100;
  const maxTries = (timeoutSeconds * 1000) / pollIntervalMs;
  for (let tries = 0; tries < maxTries; tries++) {
    // A non-blocking open fails with ENXIO while the pipe has no reader.
    const fd = await promisify(openFd)(path, constants.O_WRONLY | constants.O_NONBLOCK).catch(
      (error: NodeJS.ErrnoException) => (error.code === 'ENXIO' ? null : Promise.reject(error)),
    );
    if (fd !== null) {
      const pipe = new Socket({ fd, readable: false });
      // The error event only destroys the socket, because `write` already reports a reader that is gone.
      const { write } = createStreamOutput(
        pipe.on('error', () => pipe.destroy()),
        signal,
      );
      const close = () => {
        pipe.destroy();
        return Promise.resolve(null);
      };
      return { write, close };
    }
    if (tries === 0) onWait();
    await sleep(pollIntervalMs, undefined, { signal });
  }
  throw Object.assign(new Error(`nobody has opened this pipe for reading within ${timeoutSeconds} s`), {
    code: 'EPIPE',
  });
}

/**
 * Opens a named pipe or a device for writing.
 * @param onWait called if nobody reads the pipe yet
 * @throws the errors of `node:fs`
 */
export async function openSpecialFile(path: Buffer, signal: AbortSignal, onWait: () => void): Promise<ByteOutput> {
  if ((await stat(path)).isFIFO()) return openPipe(path, signal, onWait);
  const device = await open(path, constants.O_WRONLY | constants.O_NOCTTY);
  return {
    write: (bytes) => device.writeFile(bytes, { signal }).then(() => true),
    close: () => device.close().then(() => null),
  };
}
