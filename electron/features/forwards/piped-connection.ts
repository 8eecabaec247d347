import type { Socket } from 'node:net';

const KiB = 1024;
/**
 * The largest window. A window is the number of bytes that can be in flight (sent, but not yet acknowledged) in one
 * direction of one connection.
 */
const maxWindowBytes = 256 * KiB;
/**
 * The smallest window towards the server. `pipe.pl`, the program that forwards the connections in the node,
 * acknowledges in batches, so the window must be larger than a batch.
 */
const minWindowBytes = 2 * KiB;
/**
 * The bytes that all connections to a node together may have in flight, although each always gets its smallest window.
 * The node has to buffer these bytes while its servers do not read.
 */
const sharedWindowBytes = 1024 * KiB;

/** The types of frames in the protocol of `pipe.pl`. */
const frameTypes = { open: 'O', data: 'D', acknowledge: 'A', endOfData: 'E', abort: 'C', closed: 'Q' } as const;
type SentFrameType = (typeof frameTypes)['open' | 'data' | 'acknowledge' | 'endOfData' | 'abort'];

/** The channel to one `pipe.pl`, which all connections to a node share. */
export interface PipeChannel {
  /** The bytes of all connections that the node has not yet passed on to its servers. */
  inFlightBytes: number;
  send(type: SentFrameType, id: number, content?: Uint8Array | number): void;
  /** Removes a closed connection from the channel. */
  unregister(id: number): void;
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
 * One client connection of a forward, multiplexed over `pipe.pl` in the node. Each direction has its own flow
 * control and is closed separately.
 */
export class PipedConnection {
  /** The bytes that were read from the client and do not fit into the window yet. */
  #unsent: Buffer = Buffer.alloc(0);
  /** The bytes that were sent to the node, and that it has not acknowledged yet. */
  #inFlightBytes = 0;
  /** The bytes that were written to the client, and that have not been acknowledged to the node yet. */
  #deliveredBytesToAcknowledge = 0;
  /** The client's input. `ending` means that the client has ended it, but the node has not been told yet. */
  #inputState: 'open' | 'ending' | 'ended' = 'open';
  #isUnregistered = false;

  /** @param client a paused socket with `allowHalfOpen` and an error listener */
  constructor(
    private readonly channel: PipeChannel,
    private readonly id: number,
    readonly port: number,
    private readonly client: Socket,
  ) {
    channel.send(frameTypes.open, id, port);
    // Grant the node its initial window.
    channel.send(frameTypes.acknowledge, id, maxWindowBytes);
    client.on('data', (bytes: Buffer) => {
      this.#unsent = bytes;
      this.#sendPending();
    });
    client.once('end', () => {
      this.#inputState = 'ending';
      this.#sendPending();
    });
    client.once('close', () => {
      // If both directions ended normally, do not abort: the server must still get the remaining bytes.
      if (this.#isUnregistered || (client.readableEnded && client.writableFinished)) return;
      channel.send(frameTypes.abort, id);
      this.#unregister();
    });
    client.resume();
  }

  /** Handles a frame from the node. Any other type than these four means that the connection has failed. */
  receive(type: string, bytes: Buffer): void {
    if (type === frameTypes.data) this.client.write(bytes, () => this.#onDelivered(bytes.length));
    else if (type === frameTypes.acknowledge) this.#onAcknowledged(Number(bytes.toString()));
    else if (type === frameTypes.endOfData) this.client.end();
    else if (type === frameTypes.closed) this.#unregister();
    else this.fail();
  }

  /**
   * Ends a connection that has failed in the node. The client first gets the data that has already arrived. It is then
   * reset, unless the server had already ended its output.
   */
  fail(): void {
    this.#unregister();
    if (this.client.writableEnded) this.client.destroySoon();
    else this.client.write('', () => resetConnection(this.client));
  }

  /**
   * Sends as many unsent bytes as the window allows, and pauses the client if some remain. Once all are sent, resumes
   * the client, or tells the node that the client's input has ended.
   */
  #sendPending(): void {
    if (this.#isUnregistered) return;
    // Use only a quarter of the free budget, so that a few stalled connections do not slow down the others.
    const shareBytes = Math.floor((sharedWindowBytes - this.channel.inFlightBytes) / 4);
    const windowBytes = Math.min(maxWindowBytes, Math.max(minWindowBytes, shareBytes));
    const freeBytes = windowBytes - this.#inFlightBytes;
    const piece = this.#unsent.subarray(0, Math.max(0, freeBytes));
    this.#unsent = this.#unsent.subarray(piece.length);
    this.#addInFlight(piece.length);
    if (piece.length > 0) this.channel.send(frameTypes.data, this.id, piece);
    if (this.#unsent.length > 0) this.client.pause();
    else if (this.#inputState === 'open') this.client.resume();
    else if (this.#inputState === 'ending') {
      this.#inputState = 'ended';
      this.channel.send(frameTypes.endOfData, this.id);
    }
  }

  #onAcknowledged(bytes: number): void {
    this.#addInFlight(-bytes);
    this.#sendPending();
  }

  /** Counts the bytes from the node that have been written to the client, and acknowledges them to the node. */
  #onDelivered(bytes: number): void {
    this.#deliveredBytesToAcknowledge += bytes;
    // Acknowledge in batches of a quarter of the window.
    if (this.#isUnregistered || this.#deliveredBytesToAcknowledge < maxWindowBytes / 4) return;
    this.channel.send(frameTypes.acknowledge, this.id, this.#deliveredBytesToAcknowledge);
    this.#deliveredBytesToAcknowledge = 0;
  }

  #addInFlight(bytes: number): void {
    this.#inFlightBytes += bytes;
    this.channel.inFlightBytes += bytes;
  }

  /** Unregisters the connection, and returns its bytes in flight to the shared budget. */
  #unregister(): void {
    this.#isUnregistered = true;
    this.#addInFlight(-this.#inFlightBytes);
    this.channel.unregister(this.id);
  }
}
