import type { RpcFrame, Transport } from '../../../shared/rpc/transport.ts';

/**
 * Creates both ends of an RPC transport within this process, so that the command line uses the backend in the same way
 * as a page. Frames arrive asynchronously.
 */
export function createMemoryTransports(): readonly [Transport, Transport] {
  const ends = [new MemoryEndpoint(), new MemoryEndpoint()] as const;
  ends[0].other = ends[1];
  ends[1].other = ends[0];
  return ends;
}

class MemoryEndpoint implements Transport {
  other: MemoryEndpoint | null = null;
  #onFrame: (frame: RpcFrame) => void = () => undefined;
  #onClose: (reason: string) => void = () => undefined;
  #closed = false;
  #buffered = 0;

  send(frame: RpcFrame): void {
    const other = this.other;
    if (this.#closed || !other) return;
    this.#buffered += frame.length;
    setImmediate(() => {
      this.#buffered -= frame.length;
      if (!other.#closed) other.#onFrame(frame);
    });
  }

  onFrame(listener: (frame: RpcFrame) => void): void {
    this.#onFrame = listener;
  }

  onClose(listener: (reason: string) => void): void {
    this.#onClose = listener;
  }

  close(): void {
    if (this.#closed) return;
    // Frames that were sent earlier must arrive first, as on a socket.
    setImmediate(() => this.other?.close());
    this.#closed = true;
    this.#onClose('');
  }

  buffered(): number {
    return this.#buffered;
  }
}
