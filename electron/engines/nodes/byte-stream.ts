import { Duplex } from 'node:stream';
import { LabError, type ErrorReason } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';

/** Receives what arrives from a socket. `close` is called last. */
export interface SocketListener {
  data(bytes: Uint8Array, at: Millis | null): void;
  listening?(): void;
  absent(): void;
  close(reason: string): void;
}

/** Sends data to a socket. Does nothing after its end was reported. */
export interface SocketInput {
  write(bytes: Uint8Array): void;
  close(): void;
}

/** How `relay.pl` reports that the other side has closed the socket normally. */
export const endOfFile = 'end of file';

/** How it reports that a connection was not accepted in time. */
const notAccepted = 'no answer';

class SocketError extends LabError {
  /** @param why in the words of the node's kernel or of the relay */
  constructor(
    path: string,
    readonly why: string,
    reason: ErrorReason | undefined,
  ) {
    super('source/silent', `${path} in the node: ${why}`, { reason });
  }
}

/** The error of a socket as a client would print it, without the relay's path. Any other error stays as it is. */
export const withoutPath = (error: LabError): LabError =>
  error instanceof SocketError ? new LabError(error.code, error.why, { cause: error, reason: error.reason }) : error;

/**
 * A socket in a node as a Node.js stream.
 * @param open connects to it
 * @returns a stream that fails with LabError 'source/silent' if nobody listens (reason `no-listener`) or the connection
 *   breaks
 */
export function byteStream(path: string, open: (listener: SocketListener) => SocketInput): Duplex {
  const stream: Duplex = new Duplex({
    read: () => {},
    write: (chunk: Uint8Array, _encoding, done) => {
      // The caller may reuse its buffer.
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
    data: (bytes) => void stream.push(bytes.slice()),
    absent: () => stream.destroy(new SocketError(path, 'nobody listens', 'no-listener')),
    close: (reason) => {
      if (reason === endOfFile) stream.push(null);
      else if (!stream.destroyed)
        stream.destroy(new SocketError(path, reason, reason === notAccepted ? 'no-response' : undefined));
    },
  });
  return stream;
}
