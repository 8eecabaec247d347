import type { NodeSockets } from './node-sockets.ts';
import { readNodeFile } from './read-file.ts';

/** The entries of a folder in a node, and whether files can be added to it. */
export interface NodeFolder {
  readonly names: readonly string[];
  /** The free space, as `df` shows it. */
  readonly freeBytes: number;
  /** The free inodes, or null if the file system does not count them. */
  readonly freeInodes: number | null;
  /** Why root cannot write to it, e.g. `Read-only file system`. Null if it can. */
  readonly refusal: string | null;
}

/**
 * Reads a folder in a node through its relay, following links.
 * @returns null if it does not exist
 * @throws LabError 'source/silent' if it cannot be read before the timeout
 */
export async function readNodeFolder(
  sockets: NodeSockets,
  path: string,
  timeoutMs: number,
): Promise<NodeFolder | null> {
  const response = await readNodeFile(sockets, `folder:${path}`, timeoutMs);
  if (response === null) return null;
  // The relay responds with one value per line. An empty line stands for no value.
  const [bytes = '', inodes = '', refusal = '', ...names] = response.toString().split('\n');
  return {
    names,
    freeBytes: Number(bytes),
    freeInodes: inodes === '' ? null : Number(inodes),
    refusal: refusal === '' ? null : refusal,
  };
}
