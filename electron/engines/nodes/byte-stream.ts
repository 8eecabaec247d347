import { Duplex } from 'node:stream';
import { LabError, type ErrorReason } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';

/** Receives the events of a socket in a node. */
export interface SocketListener {
  /** @param arrivedAt when the data arrived in the node, or null if the relay did not measure it */
  onData(bytes: Uint8Array, arrivedAt: Millis | null): void;
  /** Called if a process listens on the socket's path. */
  onListening?(): void;
  /** Called if no process listens there yet. */
  onNoListener(): void;
  /** Called last, when the socket has closed. */
  close(closeReason: string): void;
}

/** The sending side of a socket in a node. It does nothing after the socket's close has been reported. */
export interface SocketInput {
  write(bytes: Uint8Array): void;
  close(): void;
}

/** The close reason with which `relay.pl` reports that the server closed the socket normally. */
export const endOfFile = 'end of file';

/** The close reason with which `relay.pl` reports that a connection was not accepted in time. */
const notAcceptedReason = 'no answer';

class SocketError extends LabError {
  /** @param causeText the error as given by the node's kernel or by the relay */
  constructor(
    path: string,
    readonly causeText: string,
    reason: ErrorReason | undefined,
  ) {
    super('source/silent', `${path} in the node: ${causeText}`, { reason });
  }
}

/**
 * Strips the relay's path from a socket error, so that it reads as a client would print it. Returns any other error
 * unchanged.
 */
export const stripSocketPath = (error: LabError): LabError =>
  error instanceof SocketError
    ? new LabError(error.code, error.causeText, { cause: error, reason: error.reason })
    : error;

/**
 * Wraps a socket in a node, which is reached through `relay.pl`, as a Node.js stream.
 * @param open connects to the socket
 * @returns a stream that fails with LabError 'source/silent' if nothing listens (reason `no-listener`) or the
 *   connection breaks
 */
export function createSocketStream(path: string, open: (listener: SocketListener) => SocketInput): Duplex {
  const stream: Duplex = new Duplex({
    read: () => {},
    write: (chunk: Uint8Array, _encoding, done) => {
      // Copy the chunk, since the caller may reuse its buffer.
      input.write(Uint8Array.from(chunk));
      done();
    },
    final: (done) => done(),
    destroy: (error, done) => {
      input.close();
      done(error);
    },
  });
  const input = open({
    onData: (bytes) => void stream.push(bytes.slice()),
    onNoListener: () => stream.destroy(new SocketError(path, 'nobody listens', 'no-listener')),
    close: (closeReason) => {
      if (closeReason === endOfFile) stream.push(null);
      else if (!stream.destroyed)
        stream.destroy(
          new SocketError(path, closeReason, closeReason === notAcceptedReason ? 'no-response' : undefined),
        );
    },
  });
  return stream;
}
