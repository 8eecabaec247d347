import type { Socket } from 'node:net';

const KiB = 1024;
/**
 * The largest window. A window is the number of bytes that can be in flight (sent, but not yet acknowledged) in one
 * direction of one connection.
 */
const maxWindowBytes = 256 * KiB;
/**
 * The bytes that a connection can always have in flight to the server. This must exceed the amount after which
 * `pipe.pl`, the relay program in the node, sends an acknowledgement.
 */
const minWindowBytes = 2 * KiB;
/**
 * The budget that all connections to a node share for windows above the minimum. The node has to buffer these bytes
 * while its servers do not read.
 */
const sharedWindowBytes = 1024 * KiB;

/** The channel to one `pipe.pl`, which all connections to a node share. */
export interface PipeChannel {
  /** The bytes of all connections that the node has not yet passed on to its servers. */
  inFlightBytes: number;
  send(type: 'O' | 'D' | 'E' | 'A' | 'C', id: number, content?: Uint8Array | number): void;
  /** Unregisters a connection that the node has closed. */
  forget(id: number): void;
}

/**
 * Resets a connection, so that its client sees an error and does not mistake what it has received for a complete
 * response.
 */
export function resetConnection(client: Socket): void {
  // Node.js cannot reset a socket whose writable side has already been ended.
  if (client.destroyed || client.writableEnded) client.destroy();
  else client.resetAndDestroy();
}

/**
 * One client connection of `quorate forward`, multiplexed over `pipe.pl` in the node. Each direction has its own flow
 * control and is closed separately. The frames are those of `pipe.pl`: `O` opens the connection, `D` carries data, `A`
 * acknowledges bytes and so extends the window, `E` ends one direction, `C` aborts it, and `Q` reports that the node
 * has closed it.
 */
export class PipedConnection {
  /** The bytes that were read from the client and do not fit into the window yet. */
  #unsent: Buffer = Buffer.alloc(0);
  /** The bytes that were sent to the node, and that it has not acknowledged yet. */
  #inFlightBytes = 0;
  /** The bytes from the node that the client has received, and that have not been acknowledged to the node yet. */
  #unacknowledgedBytes = 0;
  /** The client's input. `ending` means that the client has ended it, but the node has not been told yet. */
  #input: 'open' | 'ending' | 'ended' = 'open';
  /** Whether the connection has been unregistered from the channel. */
  #isForgotten = false;

  /** @param client a paused socket with `allowHalfOpen` and an error listener */
  constructor(
    private readonly channel: PipeChannel,
    private readonly id: number,
    readonly port: number,
    private readonly client: Socket,
  ) {
    channel.send('O', id, port);
    // Grant the node its initial window.
    channel.send('A', id, maxWindowBytes);
    client.on('data', (bytes: Buffer) => {
      this.#unsent = bytes;
      this.#sendPending();
    });
    client.once('end', () => {
      this.#input = 'ending';
      this.#sendPending();
    });
    client.once('close', () => {
      // If both directions ended normally, do not abort: the server must still get the remaining bytes.
      if (this.#isForgotten || (client.readableEnded && client.writableFinished)) return;
      channel.send('C', id);
      this.#forget();
    });
    client.resume();
  }

  /** Handles a frame from the node. A type other than `D`, `A`, `E` and `Q` means that the connection has failed. */
  receive(type: string, bytes: Buffer): void {
    if (type === 'D') this.client.write(bytes, () => this.#onDelivered(bytes.length));
    else if (type === 'A') this.#onAcknowledged(Number(bytes.toString()));
    else if (type === 'E') this.client.end();
    else if (type === 'Q') this.#forget();
    else this.break();
  }

  /** Handles the loss of the node's side. The client is reset after it has been sent what already arrived. */
  break(): void {
    this.#forget();
    if (this.client.writableEnded) this.client.destroySoon();
    else this.client.write('', () => resetConnection(this.client));
  }

  /**
   * Sends as many unsent bytes as the window allows, and pauses the client if some remain. Once all are sent, resumes
   * the client, or tells the node that the client's input has ended.
   */
  #sendPending(): void {
    if (this.#isForgotten) return;
    // Use only a quarter of the free budget, so that a few stalled connections do not slow down the others.
    const shareBytes = Math.floor((sharedWindowBytes - this.channel.inFlightBytes) / 4);
    const windowBytes = Math.min(maxWindowBytes, Math.max(minWindowBytes, shareBytes));
    const freeBytes = windowBytes - this.#inFlightBytes;
    const piece = this.#unsent.subarray(0, Math.max(0, freeBytes));
    this.#unsent = this.#unsent.subarray(piece.length);
    this.#addInFlight(piece.length);
    if (piece.length > 0) this.channel.send('D', this.id, piece);
    if (this.#unsent.length > 0) this.client.pause();
    else if (this.#input === 'open') this.client.resume();
    else if (this.#input === 'ending') {
      this.#input = 'ended';
      this.channel.send('E', this.id);
    }
  }

  #onAcknowledged(bytes: number): void {
    this.#addInFlight(-bytes);
    this.#sendPending();
  }

  /** Counts the bytes from the node that have been written to the client, and acknowledges them to the node. */
  #onDelivered(bytes: number): void {
    this.#unacknowledgedBytes += bytes;
    // Acknowledge in batches of a quarter of the window.
    if (this.#isForgotten || this.#unacknowledgedBytes < maxWindowBytes / 4) return;
    this.channel.send('A', this.id, this.#unacknowledgedBytes);
    this.#unacknowledgedBytes = 0;
  }

  #addInFlight(bytes: number): void {
    this.#inFlightBytes += bytes;
    this.channel.inFlightBytes += bytes;
  }

  /** Unregisters the connection, and returns its bytes in flight to the shared budget. */
  #forget(): void {
    this.#isForgotten = true;
    this.#addInFlight(-this.#inFlightBytes);
    this.channel.forget(this.id);
  }
}
