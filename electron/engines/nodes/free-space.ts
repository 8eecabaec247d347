import { tryRead } from '../../lib/try-read.ts';
import type { NodeSockets } from './node-sockets.ts';
import { readNodeFile } from './read-file.ts';

/** How long the node has to respond. */
const timeoutMs = 3000;

/**
 * Reads the free bytes on the file system that holds a path in a node, as `df` shows them. Symbolic links are followed.
 * @param user the user to check as, if root may not enter the folder
 * @returns null if the path does not exist, or the node does not respond
 */
export async function readFreeBytes(sockets: NodeSockets, path: string, user?: string): Promise<number | null> {
  // The relay in the node treats `space:PATH` and `space-as:USER:PATH` as pseudo-files that contain the number of free
  // bytes.
  const pseudoFile = user === undefined ? `space:${path}` : `space-as:${user}:${path}`;
  const response = await tryRead(readNodeFile(sockets, pseudoFile, timeoutMs * sockets.timeoutFactor));
  return response ? Number(response.toString()) : null;
}
