import type { NodeSockets } from './node-sockets.ts';
import { readNodeFile } from './read-file.ts';

/** The entries of a folder in a node, and whether files can be added to it. */
export interface NodeFolder {
  readonly names: readonly string[];
  /** The free space, as `df` shows it. */
  readonly freeBytes: number;
  /** The free inodes, or null if the file system does not count them. */
  readonly freeInodes: number | null;
  /** Why root cannot write to the folder, e.g. `Read-only file system`. Null if root can. */
  readonly unwritableReason: string | null;
}

/**
 * Reads a folder in a node through the node's relay, following symbolic links.
 * @returns null if the folder does not exist
 * @throws LabError 'source/silent' if the folder cannot be read before the timeout
 */
export async function readNodeFolder(
  sockets: NodeSockets,
  path: string,
  timeoutMs: number,
): Promise<NodeFolder | null> {
  const response = await readNodeFile(sockets, `folder:${path}`, timeoutMs);
  if (response === null) return null;
  // The relay responds with one value per line. An empty line stands for no value.
  const [bytes = '', inodes = '', unwritableReason = '', ...names] = response.toString().split('\n');
  return {
    names,
    freeBytes: Number(bytes),
    freeInodes: inodes === '' ? null : Number(inodes),
    unwritableReason: unwritableReason === '' ? null : unwritableReason,
  };
}
