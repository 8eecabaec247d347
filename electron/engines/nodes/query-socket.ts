import { LabError } from '../../../shared/errors.ts';
import type { NodeSockets } from './node-sockets.ts';

/** The maximum length of a response, e.g. the output of `crm_mon` or `show stat`. */
const maxResponseChars = 4 * 1024 * 1024;

/** A one-line request to a Unix socket in a node. */
export interface SocketRequest {
  readonly node: string;
  readonly socketPath: string;
  /** The request, without its trailing newline. */
  readonly line: string;
  /** The timeout for the whole response. It is multiplied by the node's timeout factor. */
  readonly timeoutMs: number;
  /** Called if nothing listens on the socket yet. The request still waits until its timeout. */
  readonly onNoListener?: () => void;
}

/**
 * Writes one line to a Unix socket in a node, and reads the response.
 * @returns everything that arrives until the server closes the socket
 * @throws LabError 'source/silent' if the socket closes without a response, or is still open at the timeout;
 *   'source/unreadable' as soon as the response exceeds 4 MiB
 */
export function querySocket(sockets: NodeSockets, request: SocketRequest): Promise<string> {
  const { node, socketPath, line, onNoListener = () => {} } = request;
  const timeoutMs = request.timeoutMs * sockets.timeoutFactor;
  return new Promise((resolve, reject) => {
    const stream = sockets.open(socketPath);
    let response = '';
    const unresponsiveError = (reason: string) => new LabError('source/silent', `${node}: ${socketPath}: ${reason}`);
    const cancelTimer = sockets.timers.after(timeoutMs, () => {
      reject(unresponsiveError(`no response within ${timeoutMs / 1000} s`));
      stream.close();
    });
    stream.onAbsent(onNoListener);
    stream.onText((piece) => {
      if (response.length + piece.length <= maxResponseChars) response += piece;
      else {
        cancelTimer();
        reject(
          new LabError(
            'source/unreadable',
            `${node}: ${socketPath}: the response has more than ${maxResponseChars / 1024 / 1024} MiB`,
          ),
        );
        stream.close();
      }
    });
    stream.onClose((reason) => {
      cancelTimer();
      if (response === '') reject(unresponsiveError(reason));
      else resolve(response);
    });
    stream.write(`${line}\n`);
  });
}
