import type { Socket } from 'node:net';
import type { LinkState } from '../../../../shared/model/link.ts';
import { LinkFaultFilter } from './link-fault-filter.ts';

/** The most that is queued for a slow receiver. Further frames are dropped, as on any switch. */
const maxQueuedBytes = 4 * 1024 * 1024;
/** The size of a MAC address. A frame begins with the destination address, followed by the source address. */
const macBytes = 6;
/** The size of the length prefix that QEMU sends before each frame (`-netdev stream`). */
const lengthPrefixBytes = 4;

/** The connection between a network interface of a virtual machine and a switch. */
export class MachinePort {
  #switch: EthernetSwitch | null = null;

  /**
   * @param node the short name of the node that it belongs to
   * @param socket the connection to QEMU
   */
  constructor(
    readonly node: string,
    private readonly socket: Socket,
  ) {
    // Split the byte stream into length-prefixed frames. An incomplete frame stays in `unparsed` until the next chunk.
    let unparsed: Buffer = Buffer.alloc(0);
    socket.on('data', (bytes: Buffer) => {
      unparsed = unparsed.length === 0 ? bytes : Buffer.concat([unparsed, bytes]);
      let frameStart = 0;
      while (unparsed.length >= frameStart + lengthPrefixBytes) {
        const frameEnd = frameStart + lengthPrefixBytes + unparsed.readUInt32BE(frameStart);
        if (unparsed.length < frameEnd) break;
        this.#switch?.forward(this, unparsed.subarray(frameStart, frameEnd));
        frameStart = frameEnd;
      }
      unparsed = unparsed.subarray(frameStart);
    });
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.plugInto(null));
  }

  /** Moves the port to another switch. @param newSwitch null to unplug it */
  plugInto(newSwitch: EthernetSwitch | null): void {
    this.#switch?.remove(this);
    this.#switch = newSwitch;
    newSwitch?.add(this);
  }

  send(prefixedFrame: Buffer): void {
    if (this.socket.writable && this.socket.writableLength < maxQueuedBytes) this.socket.write(prefixedFrame);
  }
}

/**
 * A learning Ethernet switch in software, which connects the virtual machines of one network and applies link faults.
 */
export class EthernetSwitch {
  readonly #ports = new Set<MachinePort>();
  readonly #taps = new Set<{ readonly node: string; readonly onFrame: (frame: Buffer) => void }>();
  /** The MAC address table: the port on which each address was last seen. */
  readonly #macTable = new Map<string, MachinePort>();
  #faultFilter = new LinkFaultFilter([]);

  /**
   * Calls `onFrame` for each frame from or to a node, before link faults apply.
   * @returns a function that removes the tap
   */
  tap(node: string, onFrame: (frame: Buffer) => void): () => void {
    const tap = { node, onFrame };
    this.#taps.add(tap);
    return () => this.#taps.delete(tap);
  }

  add(port: MachinePort): void {
    this.#ports.add(port);
  }

  remove(port: MachinePort): void {
    this.#ports.delete(port);
    for (const [address, learnedPort] of this.#macTable) if (learnedPort === port) this.#macTable.delete(address);
  }

  set linkFaults(faults: readonly LinkState[]) {
    this.#faultFilter = new LinkFaultFilter(faults);
  }

  /**
   * Forwards a frame to its destination's port, or floods it if that is unknown.
   * @param frame the frame with its length prefix
   */
  forward(from: MachinePort, frame: Buffer): void {
    const readMac = (offset: number) =>
      frame.toString('latin1', lengthPrefixBytes + offset, lengthPrefixBytes + offset + macBytes);
    const destinationMac = readMac(0);
    const sourceMac = readMac(macBytes);
    this.#macTable.set(sourceMac, from);
    const destination = this.#macTable.get(destinationMac);
    for (const { node, onFrame } of this.#taps) {
      // A flooded frame goes to every node.
      const isReceiver = destination === undefined || destination.node === node;
      if (node === from.node || isReceiver) onFrame(frame.subarray(lengthPrefixBytes));
    }
    const receivers = destination === undefined ? this.#ports : [destination];
    for (const to of receivers) if (to !== from) this.#send(from, to, frame);
  }

  #send(from: MachinePort, to: MachinePort, frame: Buffer): void {
    this.#faultFilter.applyFaults(from.node, to.node, frame.subarray(lengthPrefixBytes), () => to.send(frame));
  }
}
