import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../../../engines/nodes/read-file.ts';
import { tryRead } from '../../../../lib/try-read.ts';

const readTimeoutMs = 3000;

/** Returns a path below `/var/run` as that below `/run`. */
export const normalisePath = (path: string) => path.replace(/^\/var\/run\//, '/run/').replaceAll('//', '/');

/**
 * Whether a process in a node has a Unix socket with this path, even if the file was deleted (proc_net(5)). False if
 * that cannot be read.
 */
export async function isSocketBound(sockets: NodeSockets, path: string): Promise<boolean> {
  const table = await tryRead(readNodeFile(sockets, 'file:/proc/net/unix', readTimeoutMs * sockets.timeoutFactor));
  // The flag 00010000 marks a socket that listens.
  const listening = table?.toString().matchAll(/ 00010000 \w+ \w+ +\d+ (\/.*)/g) ?? [];
  return [...listening].some(([, boundPath = '']) => normalisePath(boundPath) === normalisePath(path));
}
