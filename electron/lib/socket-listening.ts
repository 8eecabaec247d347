import { connect } from 'node:net';

/**
 * Whether a process accepts connections on a Unix socket. The socket's file proves nothing: it can exist before the
 * process listens, and outlive it.
 */
export function isSocketListening(socketPath: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(socketPath);
    const done = (value: boolean) => {
      socket.destroy();
      resolve(value);
    };
    socket.once('connect', () => done(true));
    socket.once('error', () => done(false));
  });
}
