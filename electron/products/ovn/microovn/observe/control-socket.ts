import { withFallback } from '../../../../lib/with-timeout.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';

/**
 * Asks our MicroOVN daemon (resources/images/microovn/src/api.ts) with one HTTP/1.0 request, whose answer ends with the
 * connection.
 * @param limit milliseconds
 * @returns the whole answer; null if there was none
 */
export function askDaemon(sockets: NodeSockets, path: string, endpoint: string, limit: number): Promise<string | null> {
  const socket = sockets.open(path);
  const response = new Promise<string | null>((resolve) => {
    let text = '';
    socket.onText((piece) => (text += piece));
    socket.onAbsent(() => resolve(null));
    socket.onClose(() => resolve(text));
    socket.write(`GET ${endpoint} HTTP/1.0\r\nHost: control.socket\r\n\r\n`);
  });
  return withFallback(response, limit, null, { ref: false }).finally(() => socket.close());
}
