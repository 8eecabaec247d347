import { once } from 'node:events';
import { LabError } from '../../../shared/errors.ts';
import { tooLarge, wholeFileLimit } from '../../lib/file-end.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import type { NodeSockets } from './node-sockets.ts';
import { endOfFile } from './byte-stream.ts';

/**
 * Reads a small file in a node.
 * @param path `file:PATH` or `file-as:USER:PATH` @param timeout milliseconds
 * @returns null if it does not exist
 * @throws LabError 'source/silent' if it cannot be read, or not in time; 'source/unreadable' above 64 MiB
 */
export async function readFile(sockets: NodeSockets, path: string, timeout: number): Promise<Buffer | null> {
  const stream = sockets.stream(path);
  const late = () => stream.destroy(new LabError('source/silent', `${path} was not read within ${timeout / 1000} s`));
  const stop = nodeTimers.after(timeout, late);
  try {
    const chunks: Uint8Array[] = [];
    let size = 0;
    // `for await` would make an error with a stack at the end of each file.
    stream.on('data', (chunk: Uint8Array) => {
      size += chunk.length;
      if (size > wholeFileLimit) stream.destroy(tooLarge(path.slice(path.indexOf('/'))));
      else chunks.push(chunk);
    });
    await once(stream, 'end');
    return Buffer.concat(chunks);
  } catch (error) {
    // A file in /proc fails with the second reason if its process ends meanwhile.
    // oxlint-disable-next-line quorate/own-words -- the words of the C library
    if (error instanceof LabError && /No such (?:file|process)/.test(error.message)) return null;
    throw error;
  } finally {
    stop();
    stream.destroy();
  }
}

/** The last 16 KiB of a file in a node; null if it does not exist. @param user who reads it, if root may not */
export function readEnd(sockets: NodeSockets, path: string, user?: string): Promise<string | null> {
  return new Promise((resolve) => {
    const file = sockets.open(user === undefined ? `tail:${path}` : `tail-as:${user}:${path}`);
    let text = '';
    file.onText((piece) => (text += piece));
    file.onClose((reason) => resolve(reason === endOfFile ? text : null));
  });
}
