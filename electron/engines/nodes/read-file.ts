import { once } from 'node:events';
import { LabError } from '../../../shared/errors.ts';
import { createFileTooLargeError, maxWholeFileBytes } from '../../lib/file-end.ts';
import type { NodeSockets } from './node-sockets.ts';
import { endOfFile } from './byte-stream.ts';

/**
 * Reads a small file in a node through the relay.
 * @param relayAddress `file:PATH` or `file-as:USER:PATH`
 * @returns null if the file does not exist
 * @throws LabError 'source/silent' if it cannot be read before the timeout; 'source/unreadable' above 64 MiB
 */
export async function readNodeFile(
  sockets: NodeSockets,
  relayAddress: string,
  timeoutMs: number,
): Promise<Buffer | null> {
  const filePath = relayAddress.slice(relayAddress.indexOf('/'));
  const stream = sockets.stream(relayAddress);
  const onTimeout = () =>
    stream.destroy(new LabError('source/silent', `${relayAddress} was not read within ${timeoutMs / 1000} s`));
  const cancelTimer = sockets.timers.after(timeoutMs, onTimeout);
  try {
    const chunks: Uint8Array[] = [];
    let totalBytes = 0;
    // Events are used because `for await` would create an error with a stack trace at the end of each file.
    stream.on('data', (chunk: Uint8Array) => {
      totalBytes += chunk.length;
      if (totalBytes > maxWholeFileBytes) stream.destroy(createFileTooLargeError(filePath));
      else chunks.push(chunk);
    });
    await once(stream, 'end');
    return Buffer.concat(chunks);
  } catch (error) {
    // Reading a file in /proc fails with `No such process` if its process exits meanwhile.
    // oxlint-disable-next-line quorate/own-words -- the words of the C library
    if (error instanceof LabError && /No such (?:file|process)/.test(error.message)) return null;
    throw error;
  } finally {
    cancelTimer();
    stream.destroy();
  }
}

/**
 * Reads the last 16 KiB of a file in a node. Returns null if it does not exist or cannot be read.
 * @param user the user to read as, for a file that the node's root user may not read
 */
export function readNodeFileTail(sockets: NodeSockets, path: string, user?: string): Promise<string | null> {
  return new Promise((resolve) => {
    const file = sockets.open(user === undefined ? `tail:${path}` : `tail-as:${user}:${path}`);
    let text = '';
    file.onText((chunk) => (text += chunk));
    file.onClose((reason) => resolve(reason === endOfFile ? text : null));
  });
}
