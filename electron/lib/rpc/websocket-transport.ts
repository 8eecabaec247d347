import { WebSocket } from 'ws';
import type { Transport } from '../../../shared/rpc/transport.ts';

/**
 * Creates an RPC transport over an open WebSocket of the package `ws`. After a socket error, the close listener gets
 * that error's message, e.g. `Max payload size exceeded`.
 */
export function createWebSocketTransport(socket: WebSocket): Transport {
  let socketErrorMessage = '';
  socket.on('error', (error) => {
    socketErrorMessage = error.message;
  });
  return {
    send: (frame) => {
      if (socket.readyState === WebSocket.OPEN) socket.send(frame);
    },
    onFrame: (listener) => {
      socket.on('message', (data, isBinary) => {
        // With the default binaryType of ws, each message is one Buffer.
        const bytes = data as Buffer;
        listener(isBinary ? bytes : bytes.toString('utf8'));
      });
    },
    onClose: (listener) => {
      socket.on('close', (_code, closeReason) =>
        listener(socketErrorMessage === '' ? closeReason.toString('utf8') : socketErrorMessage),
      );
    },
    close: () => socket.close(),
  };
}
