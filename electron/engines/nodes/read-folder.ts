import type { NodeSockets } from './node-sockets.ts';
import { readFile } from './read-file.ts';

/** A folder in a node, and whether files can be added to it. */
export interface Folder {
  readonly names: readonly string[];
  /** As `df` shows them. */
  readonly freeBytes: number;
  /** Null if its file system does not count them. */
  readonly freeInodes: number | null;
  /** Why root cannot write to it, e.g. `Read-only file system`. Null if it can. */
  readonly refusal: string | null;
}

/**
 * Follows links. @param timeout milliseconds
 * @returns null if it does not exist
 * @throws LabError 'source/silent' if it cannot be read, or not in time
 */
export async function readFolder(sockets: NodeSockets, path: string, timeout: number): Promise<Folder | null> {
  const answer = await readFile(sockets, `folder:${path}`, timeout);
  if (answer === null) return null;
  const [bytes = '', inodes = '', refusal = '', ...names] = answer.toString().split('\n');
  return {
    names,
    freeBytes: Number(bytes),
    freeInodes: inodes === '' ? null : Number(inodes),
    refusal: refusal === '' ? null : refusal,
  };
}
