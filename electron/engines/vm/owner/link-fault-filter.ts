import type { LinkState } from '../../../../shared/model/link.ts';

/**
 * The queue limit of a rate-limited link: `ms` worth of traffic, but at least `frames` frames. Further frames are
 * dropped.
 */
const backlog = { ms: 200, frames: 4 };

const etherTypes = { ip: 0x0800, arp: 0x0806 };
const protocols = { tcp: 6, udp: 17 };
/** The size of the Ethernet header. */
const ethernetHeaderBytes = 14;

interface QueuedFrame {
  /** When the frame is due, on the `performance.now` clock. */
  readonly due: number;
  readonly send: () => void;
}

/**
 * Applies link faults (loss, delay, rate limits) to the frames in a software switch between virtual machines, as
 * `resources/images/net` does for containers.
 */
export class LinkFaultFilter {
  /** When each rate-limited link will have sent its backlog. */
  readonly #backlogEndsAt = new Map<LinkState, number>();
  /**
   * One queue per combination of faults, so that frames with the same faults stay in order and others do not wait
   * behind them.
   */
  readonly #queues = new Map<string, QueuedFrame[]>();

  constructor(private readonly links: readonly LinkState[]) {}

  /**
   * Calls `send` immediately, after a delay, or never, depending on the faults. ARP always passes, because otherwise a
   * cut in one direction would soon block the other too.
   */
  pass(from: string, to: string, frame: Buffer, send: () => void): void {
    const faults = this.links.filter(
      (link) =>
        link.from === from &&
        link.to === to &&
        (link.until === undefined || link.until > Date.now()) &&
        (link.port === undefined || getPorts(frame).includes(link.port)),
    );
    if (faults.length === 0 || getEtherType(frame) === etherTypes.arp) return send();
    const now = performance.now();
    const due = this.#dueAt(now, faults, frame.length);
    if (due === null) return;
    const queueKey = faults.map((link) => this.links.indexOf(link)).join();
    const queue = this.#queues.get(queueKey) ?? [];
    this.#queues.set(queueKey, queue);
    const wasEmpty = queue.length === 0;
    queue.push({ due, send });
    // A queue that was not empty is already being drained.
    if (wasEmpty) drain(queue);
  }

  /** Returns when a frame is due for delivery, or null if it is dropped. */
  #dueAt(now: number, faults: readonly LinkState[], bytes: number): number | null {
    let due = now;
    for (const fault of faults) {
      if (Math.random() * 100 < fault.loss) return null;
      if (fault.rateKbit !== undefined) {
        const transmitMs = (bytes * 8) / fault.rateKbit;
        const queuedMs = Math.max(0, (this.#backlogEndsAt.get(fault) ?? 0) - due);
        if (queuedMs > Math.max(backlog.ms, backlog.frames * transmitMs)) return null;
        due += queuedMs + transmitMs;
        this.#backlogEndsAt.set(fault, due);
      }
      // A random offset between minus and plus the fault's jitter.
      const jitterMs = (fault.jitterMs ?? 0) * (2 * Math.random() - 1);
      due += fault.delayMs + jitterMs;
    }
    return due;
  }
}

/** Sends the frames of a queue in order, each when it is due. */
function drain(queue: QueuedFrame[]): void {
  for (let first = queue[0]; first !== undefined; first = queue[0]) {
    const waitMs = first.due - performance.now();
    if (waitMs > 0) {
      setTimeout(() => drain(queue), Math.ceil(waitMs));
      return;
    }
    queue.shift();
    first.send();
  }
}

const getEtherType = (frame: Buffer) =>
  frame.length < ethernetHeaderBytes ? 0 : frame.readUInt16BE(ethernetHeaderBytes - 2);

/**
 * Returns the source and destination port if the frame starts a TCP or UDP packet over IPv4 (RFC 791), or else nothing.
 */
function getPorts(frame: Buffer): readonly number[] {
  const ip = frame.subarray(ethernetHeaderBytes);
  if (getEtherType(frame) !== etherTypes.ip || ip.length < 20) return [];
  // The low four bits of the first byte are the header length in 32-bit words.
  // Bytes 6 and 7 end with the 13-bit fragment offset, and byte 9 is the protocol.
  const headerBytes = (ip.readUInt8(0) & 15) * 4;
  const fragmentOffset = ip.readUInt16BE(6) & 0x1fff;
  const protocol = ip.readUInt8(9);
  const hasPorts = Object.values(protocols).includes(protocol) && fragmentOffset === 0 && ip.length >= headerBytes + 4;
  return hasPorts ? [ip.readUInt16BE(headerBytes), ip.readUInt16BE(headerBytes + 2)] : [];
}
