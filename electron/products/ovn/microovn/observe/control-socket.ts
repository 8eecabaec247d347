import { withFallback } from '../../../../lib/with-timeout.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';

/**
 * Sends one HTTP/1.0 GET request to the control socket of Quorate's own implementation of the MicroOVN daemon
 * (resources/images/microovn/src/api.ts). The response ends when the connection closes.
 * @returns the whole response with its headers, or null if the socket is absent or the request timed out
 */
export function queryMicroovnDaemon(
  sockets: NodeSockets,
  socketPath: string,
  urlPath: string,
  timeoutMs: number,
): Promise<string | null> {
  const socket = sockets.open(socketPath);
  const response = new Promise<string | null>((resolve) => {
    let text = '';
    socket.onText((chunk) => (text += chunk));
    socket.onAbsent(() => resolve(null));
    socket.onClose(() => resolve(text));
    socket.write(`GET ${urlPath} HTTP/1.0\r\nHost: control.socket\r\n\r\n`);
  });
  return withFallback(response, timeoutMs, null, { ref: false }).finally(() => socket.close());
}
