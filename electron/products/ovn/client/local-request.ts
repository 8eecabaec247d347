import { JsonRpcSession, type Json } from '../../../../shared/ovsdb/session.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';

const requestTimeoutMs = 2000;

/**
 * Sends one JSON-RPC request to a Unix socket of a server in a node, and returns its result.
 * @throws LabError if nothing listens there, or the server does not respond
 */
export function requestLocally(sockets: NodeSockets, path: string, method: string, params: Json = []): Promise<Json> {
  const stream = sockets.open(path);
  const session = new JsonRpcSession(path, stream, sockets.timers);
  stream.onAbsent(() => session.close());
  return session.call(method, params, requestTimeoutMs * sockets.timeoutFactor).finally(() => session.close());
}
