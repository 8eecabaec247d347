/** A message: either JSON text, or binary data that consists of a stream id followed by the bytes of a terminal. */
export type RpcFrame = string | Uint8Array;

/**
 * One end of a reliable, ordered connection for frames: a WebSocket, a MessagePort, or a pair in memory.
 * Listeners have to be set once, immediately after the connection was created. Frames that arrive earlier are
 * not lost.
 */
export interface Transport {
  /** Does nothing if the transport is closed. */
  send(frame: RpcFrame): void;
  onFrame(listener: (frame: RpcFrame) => void): void;
  /** Called once when either side closes the connection. The reason is empty if it was closed on purpose. */
  onClose(listener: (reason: string) => void): void;
  close(): void;
}
