import { Duplex } from 'node:stream';
import { LabError } from '../../shared/errors.ts';
import type { Millis } from '../../shared/model/lab.ts';

/** Receives what arrives from a socket. `close` is called last. */
export interface SocketListener {
  data(bytes: Uint8Array, at: Millis | null): void;
  absent(): void;
  close(reason: string): void;
}

/** Sends data to a socket. Does nothing after its end was reported. */
export interface SocketInput {
  write(bytes: Uint8Array): void;
  close(): void;
}

/** The reason if the other side has closed the socket normally. */
const endOfFile = 'end of file';

/**
 * A socket in a node as a Node.js stream.
 * @param open connects to it
 * @returns a stream that fails with LabError 'source/silent' if nobody listens or the connection breaks
 */
export function byteStream(path: string, open: (listener: SocketListener) => SocketInput): Duplex {
  const fail = (reason: string) => new LabError('source/silent', `${path} in the node: ${reason}`);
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
    absent: () => stream.destroy(fail('nobody listens')),
    close: (reason) => {
      if (reason === endOfFile) stream.push(null);
      else if (!stream.destroyed) stream.destroy(fail(reason));
    },
  });
  return stream;
}
