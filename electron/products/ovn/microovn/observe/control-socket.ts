import type { NodeSockets } from '../../../../nodes/node-sockets.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';

/**
 * Asks our MicroOVN daemon (resources/images/microovn/src/api.ts) with one HTTP/1.0 request, whose answer ends with the connection.
 * @param limit milliseconds
 * @returns the whole answer; null if there was none
 */
export function askDaemon(sockets: NodeSockets, path: string, endpoint: string, limit: number): Promise<string | null> {
  return new Promise((resolve) => {
    const socket = sockets.open(path);
    let text = '';
    const done = (answer: string | null) => {
      stop();
      resolve(answer);
      socket.close();
    };
    const stop = nodeTimers.after(limit, () => done(null));
    socket.onText((piece) => (text += piece));
    socket.onAbsent(() => done(null));
    socket.onClose(() => done(text));
    socket.write(`GET ${endpoint} HTTP/1.0\r\nHost: control.socket\r\n\r\n`);
  });
}
