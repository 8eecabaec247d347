import type { Socket } from 'node:net';
import type { LinkState } from '../../../../shared/model/link.ts';
import { BadLinks } from './bad-links.ts';

/** Bytes that wait for a slow receiver. It loses frames beyond that, as on any switch. */
const queueLimit = 4 * 1024 * 1024;
/** Bytes of an Ethernet address. A frame begins with those of the destination and the source. */
const addressLength = 6;
/** QEMU sends the length of a frame before it (`-netdev stream`). */
const headLength = 4;

/** The cable from a network card of a machine to a switch. */
export class Port {
  #switch: Switch | null = null;

  /**
   * @param node short name of the node that it belongs to
   * @param socket the connection to QEMU
   */
  constructor(
    readonly node: string,
    private readonly socket: Socket,
  ) {
    let rest: Buffer = Buffer.alloc(0);
    socket.on('data', (bytes: Buffer) => {
      rest = rest.length === 0 ? bytes : Buffer.concat([rest, bytes]);
      let at = 0;
      while (rest.length >= at + headLength) {
        const end = at + headLength + rest.readUInt32BE(at);
        if (rest.length < end) break;
        this.#switch?.forward(this, rest.subarray(at, end));
        at = end;
      }
      rest = rest.subarray(at);
    });
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.plugInto(null));
  }

  /** @param next null to unplug it */
  plugInto(next: Switch | null): void {
    this.#switch?.remove(this);
    this.#switch = next;
    next?.add(this);
  }

  send(frame: Buffer): void {
    if (this.socket.writable && this.socket.writableLength < queueLimit) this.socket.write(frame);
  }
}

/** An Ethernet switch between machines. Its links can be bad. */
export class Switch {
  readonly #ports = new Set<Port>();
  readonly #taps = new Set<{ readonly node: string; readonly onFrame: (frame: Buffer) => void }>();
  /** The port behind each Ethernet address. */
  readonly #places = new Map<string, Port>();
  #links = new BadLinks([]);

  /** Passes on the frames from and to a node as they enter the switch. Returns a function that ends this. */
  tap(node: string, onFrame: (frame: Buffer) => void): () => void {
    const tap = { node, onFrame };
    this.#taps.add(tap);
    return () => this.#taps.delete(tap);
  }

  add(port: Port): void {
    this.#ports.add(port);
  }

  remove(port: Port): void {
    this.#ports.delete(port);
    for (const [address, place] of this.#places) if (place === port) this.#places.delete(address);
  }

  set links(links: readonly LinkState[]) {
    this.#links = new BadLinks(links);
  }

  /** @param frame with its length before it */
  forward(from: Port, frame: Buffer): void {
    const address = (at: number) => frame.toString('latin1', headLength + at, headLength + at + addressLength);
    this.#places.set(address(addressLength), from);
    const known = this.#places.get(address(0));
    for (const { node, onFrame } of this.#taps)
      if (node === from.node || node === (known?.node ?? node)) onFrame(frame.subarray(headLength));
    for (const to of known === undefined ? this.#ports : [known]) if (to !== from) this.#send(from, to, frame);
  }

  #send(from: Port, to: Port, frame: Buffer): void {
    this.#links.pass(from.node, to.node, frame.subarray(headLength), () => to.send(frame));
  }
}
