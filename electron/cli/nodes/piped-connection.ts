import type { Socket } from 'node:net';

const KiB = 1024;
/** Bytes that can be on their way in each direction of one connection. */
const largestWindow = 256 * KiB;
/**
 * Bytes that a connection can always have on their way to the server. It must exceed those after which `pipe.pl`
 * reports.
 */
const smallestWindow = 2 * KiB;
/**
 * Bytes for the larger windows of all connections to a node. The node has to hold them while its servers do not read.
 */
const sharedWindow = 1024 * KiB;

/** What the connections of one `pipe.pl` share. */
export interface Carrier {
  /** Bytes of all connections that the node has not passed on yet. */
  underWay: number;
  send(type: 'O' | 'D' | 'E' | 'A' | 'C', id: number, content?: Uint8Array | number): void;
  /** The node no longer has this connection. */
  forget(id: number): void;
}

/** Ends a connection so that its client sees an error, and does not take what it has got for a complete answer. */
export function reset(client: Socket): void {
  // Node cannot reset a socket while it sends the end.
  if (client.destroyed || client.writableEnded) client.destroy();
  else client.resetAndDestroy();
}

/**
 * One client of `quorate forward`. Each direction has its own flow control and its own end. The frames are those of
 * `pipe.pl`.
 */
export class PipedConnection {
  /** What was read from the client, and has no room yet. */
  #unsent: Buffer = Buffer.alloc(0);
  #underWay = 0;
  #unreported = 0;
  #input: 'open' | 'ending' | 'ended' = 'open';
  #isForgotten = false;

  /** @param client paused, with `allowHalfOpen` and a listener for errors */
  constructor(
    private readonly carrier: Carrier,
    private readonly id: number,
    readonly port: number,
    private readonly client: Socket,
  ) {
    carrier.send('O', id, port);
    carrier.send('A', id, largestWindow);
    client.on('data', (bytes: Buffer) => {
      this.#unsent = bytes;
      this.#pass();
    });
    client.once('end', () => {
      this.#input = 'ending';
      this.#pass();
    });
    client.once('close', () => {
      // After both sides have ended, the server still gets the rest.
      if (this.#isForgotten || (client.readableEnded && client.writableFinished)) return;
      carrier.send('C', id);
      this.#forget();
    });
    client.resume();
  }

  /** Takes a frame from the node. */
  receive(type: string, bytes: Buffer): void {
    if (type === 'D') this.client.write(bytes, () => this.#delivered(bytes.length));
    else if (type === 'A') this.#taken(Number(bytes.toString()));
    else if (type === 'E') this.client.end();
    else if (type === 'Q') this.#forget();
    else this.break();
  }

  /** The node's end is gone. The client is reset after what has already arrived. */
  break(): void {
    this.#forget();
    if (this.client.writableEnded) this.client.destroySoon();
    else this.client.write('', () => reset(this.client));
  }

  #pass(): void {
    if (this.#isForgotten) return;
    // Only a part of what is free, so that a few stalled connections do not slow down the others.
    const share = Math.floor((sharedWindow - this.carrier.underWay) / 4);
    const room = Math.min(largestWindow, Math.max(smallestWindow, share)) - this.#underWay;
    const piece = this.#unsent.subarray(0, Math.max(0, room));
    this.#unsent = this.#unsent.subarray(piece.length);
    this.#count(piece.length);
    if (piece.length > 0) this.carrier.send('D', this.id, piece);
    if (this.#unsent.length > 0) this.client.pause();
    else if (this.#input === 'open') this.client.resume();
    else if (this.#input === 'ending') {
      this.#input = 'ended';
      this.carrier.send('E', this.id);
    }
  }

  #taken(bytes: number): void {
    this.#count(-bytes);
    this.#pass();
  }

  #delivered(bytes: number): void {
    this.#unreported += bytes;
    if (this.#isForgotten || this.#unreported < largestWindow / 4) return;
    this.carrier.send('A', this.id, this.#unreported);
    this.#unreported = 0;
  }

  #count(bytes: number): void {
    this.#underWay += bytes;
    this.carrier.underWay += bytes;
  }

  #forget(): void {
    this.#isForgotten = true;
    this.#count(-this.#underWay);
    this.carrier.forget(this.id);
  }
}
