import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../engines/nodes/read-file.ts';

/**
 * Reads the state in which runit has been told to keep a service: `u` (up) or `d` (down). Returns an empty string if
 * runit does not supervise it.
 * @throws LabError 'source/silent'
 */
export async function readRunitWantedState(sockets: NodeSockets, service: string, timeoutMs: number): Promise<string> {
  const status = await readNodeFile(sockets, `file:/etc/service/${service}/supervise/status`, timeoutMs);
  const wantedStateOffset = 17;
  return status?.toString('latin1').charAt(wantedStateOffset) ?? '';
}
