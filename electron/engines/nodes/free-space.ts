import { LabError } from '../../../shared/errors.ts';
import type { NodeSockets } from './node-sockets.ts';
import { readFile } from './read-file.ts';

/** Milliseconds. */
const limit = 3000;

/**
 * Bytes that are free on the file system of a file or folder in a node, as `df` shows them. Links are followed.
 * @param user who asks, if root may not enter the folder
 * @returns null if the path does not exist, or the node does not respond
 */
export async function freeBytes(sockets: NodeSockets, path: string, user?: string): Promise<number | null> {
  try {
    const kind = user === undefined ? 'space' : `space-as:${user}`;
    const answer = await readFile(sockets, `${kind}:${path}`, limit * sockets.timeoutFactor);
    return answer === null ? null : Number(answer.toString());
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return null;
  }
}
