import { LabError } from '../../../shared/errors.ts';
import type { NodeSockets } from './node-sockets.ts';
import { nodeTimers } from '../../lib/node-timers.ts';

/** Characters of a response, e.g. with the output of `crm_mon` or `show stat`. */
const responseLimit = 4 * 1024 * 1024;

export interface SocketQuestion {
  readonly node: string;
  /** Path of the unix socket in that node. */
  readonly socket: string;
  /** Without its newline. */
  readonly line: string;
  /** Milliseconds for the whole answer. Slow nodes get more. */
  readonly timeout: number;
  /** Nobody listens on the socket yet. The request still waits until its timeout. */
  readonly onAbsent?: () => void;
}

/**
 * Writes one line to a unix socket in a node.
 * @returns everything that arrives until the other side closes the socket
 * @throws LabError 'source/silent' if nothing arrives, or not everything in time; 'source/unreadable' as soon as more
 *   than 4 MiB arrive
 */
export function askSocket(sockets: NodeSockets, question: SocketQuestion): Promise<string> {
  const { node, socket, line, onAbsent = () => {} } = question;
  const timeout = question.timeout * sockets.timeoutFactor;
  return new Promise((resolve, reject) => {
    const stream = sockets.open(socket);
    let text = '';
    const silent = (why: string) => new LabError('source/silent', `${node}: ${socket}: ${why}`);
    const stop = nodeTimers.after(timeout, () => {
      reject(silent(`no answer within ${timeout / 1000} s`));
      stream.close();
    });
    stream.onAbsent(onAbsent);
    stream.onText((piece) => {
      if (text.length + piece.length <= responseLimit) text += piece;
      else {
        stop();
        reject(
          new LabError(
            'source/unreadable',
            `${node}: ${socket}: the response has more than ${responseLimit / 1024 / 1024} MiB`,
          ),
        );
        stream.close();
      }
    });
    stream.onClose((reason) => {
      stop();
      if (text === '') reject(silent(reason));
      else resolve(text);
    });
    stream.write(`${line}\n`);
  });
}
