import type { RpcFrame, Transport } from '../../../shared/rpc/transport.ts';

/**
 * The common part of `MessagePort` of worker_threads and Electron's `MessagePortMain`. Listeners of the former get the
 * data itself, those of the latter an event with `data`.
 */
export interface PortLike {
  postMessage(message: unknown): void;
  on(event: 'message', listener: (message: unknown) => void): unknown;
  on(event: 'close', listener: () => void): unknown;
  start(): void;
  close(): void;
}

/**
 * Creates an RPC transport over a message port. The port is started when the frame listener is set, so that no frame is
 * lost.
 */
export function createPortTransport(port: PortLike): Transport {
  let closed = false;
  let onClose = (): void => undefined;
  // Node reports a close to both sides, Electron only to the other one. This reports it exactly once in both cases.
  const ended = () => {
    if (closed) return;
    closed = true;
    onClose();
  };
  port.on('close', ended);
  return {
    send: (frame) => {
      if (!closed) port.postMessage(frame);
    },
    onFrame: (listener) => {
      port.on('message', (message) => {
        if (!closed) listener(extractFrame(message));
      });
      port.start();
    },
    onClose: (listener) => {
      onClose = () => listener('');
    },
    close: () => {
      port.close();
      ended();
    },
    buffered: () => 0,
  };
}

/** Returns the frame in a message. Anything else becomes an empty text, which the server rejects as invalid. */
function extractFrame(message: unknown): RpcFrame {
  const data = typeof message === 'object' && message !== null && 'data' in message ? message.data : message;
  return typeof data === 'string' || data instanceof Uint8Array ? data : '';
}
