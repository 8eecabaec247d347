import { WebSocket } from 'ws';
import type { Transport } from '../../../shared/rpc/transport.ts';

/**
 * Creates an RPC transport over an open WebSocket of `ws`. An error of the socket becomes the reason of its close, e.g.
 * `Max payload size exceeded`.
 */
export function createWebSocketTransport(socket: WebSocket): Transport {
  let reason = '';
  socket.on('error', (error) => {
    reason = error.message;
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
      socket.on('close', (_code, text) => listener(reason === '' ? text.toString('utf8') : reason));
    },
    close: () => socket.close(),
    buffered: () => socket.bufferedAmount,
  };
}
