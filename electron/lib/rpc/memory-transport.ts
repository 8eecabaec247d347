import type { RpcFrame, Transport } from '../../../shared/rpc/transport.ts';

/**
 * Creates both ends of an RPC transport within this process, so that the command line uses the backend in the same way
 * as the app's window. Frames arrive asynchronously.
 */
export function createMemoryTransports(): readonly [Transport, Transport] {
  const ends = [new MemoryEndpoint(), new MemoryEndpoint()] as const;
  ends[0].peer = ends[1];
  ends[1].peer = ends[0];
  return ends;
}

class MemoryEndpoint implements Transport {
  peer: MemoryEndpoint | null = null;
  #onFrame: (frame: RpcFrame) => void = () => undefined;
  #onClose: (reason: string) => void = () => undefined;
  #isClosed = false;

  send(frame: RpcFrame): void {
    const peer = this.peer;
    if (this.#isClosed || !peer) return;
    setImmediate(() => {
      if (!peer.#isClosed) peer.#onFrame(frame);
    });
  }

  onFrame(listener: (frame: RpcFrame) => void): void {
    this.#onFrame = listener;
  }

  onClose(listener: (reason: string) => void): void {
    this.#onClose = listener;
  }

  close(): void {
    if (this.#isClosed) return;
    // Frames that were sent earlier must arrive first, as on a socket.
    setImmediate(() => this.peer?.close());
    this.#isClosed = true;
    this.#onClose('');
  }
}
