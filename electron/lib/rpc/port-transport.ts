import type { RpcFrame, Transport } from '../../../shared/rpc/transport.ts';

/**
 * The common part of Node's `MessagePort` and Electron's `MessagePortMain`. Node passes the data itself to a listener,
 * and Electron an event with `data`.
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
  let isClosed = false;
  let notifyCloseListener = (): void => undefined;
  // Node reports a close to both sides, but Electron only to the side that did not close the port.
  const reportCloseOnce = () => {
    if (isClosed) return;
    isClosed = true;
    notifyCloseListener();
  };
  port.on('close', reportCloseOnce);
  return {
    send: (frame) => {
      if (!isClosed) port.postMessage(frame);
    },
    onFrame: (listener) => {
      port.on('message', (message) => {
        if (!isClosed) listener(extractFrame(message));
      });
      port.start();
    },
    onClose: (listener) => {
      notifyCloseListener = () => listener(/* reason */ '');
    },
    close: () => {
      port.close();
      reportCloseOnce();
    },
  };
}

/** Returns the frame in a message. Anything else becomes an empty text, which the server rejects as invalid. */
function extractFrame(message: unknown): RpcFrame {
  const data = typeof message === 'object' && message !== null && 'data' in message ? message.data : message;
  return typeof data === 'string' || data instanceof Uint8Array ? data : '';
}
