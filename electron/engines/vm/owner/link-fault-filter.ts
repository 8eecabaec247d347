import type { LinkState } from '../../../../shared/model/link.ts';

/**
 * The backlog that a rate-limited link may have: `durationMs` worth of traffic, or `minFrames` frames if that is more.
 * Further frames are dropped.
 */
const maxBacklog = { durationMs: 200, minFrames: 4 };

const etherTypes = { ip: 0x0800, arp: 0x0806 };
const protocolsWithPorts = { tcp: 6, udp: 17 };
const ethernetHeaderBytes = 14;

interface QueuedFrame {
  /** When the frame is due, on the `performance.now` clock. */
  readonly dueAt: number;
  readonly send: () => void;
}

/**
 * Applies link faults (loss, delay, rate limits) to the frames in a software switch between virtual machines, as
 * `resources/images/net` does for containers.
 */
export class LinkFaultFilter {
  /** For each fault with a rate limit, the time at which its backlog will have been sent. */
  readonly #backlogEndsAt = new Map<LinkState, number>();
  /**
   * One queue per combination of faults, so that frames with the same faults stay in order and others do not wait
   * behind them.
   */
  readonly #queues = new Map<string, QueuedFrame[]>();

  constructor(private readonly allFaults: readonly LinkState[]) {}

  /**
   * Calls `send` immediately, after a delay, or never, depending on the faults. ARP always passes, because otherwise a
   * cut in one direction would soon block the other too.
   */
  applyFaults(from: string, to: string, frame: Buffer, send: () => void): void {
    const faults = this.allFaults.filter(
      (fault) =>
        fault.from === from &&
        fault.to === to &&
        (fault.until === undefined || fault.until > Date.now()) &&
        (fault.port === undefined || getPorts(frame).includes(fault.port)),
    );
    if (faults.length === 0 || getEtherType(frame) === etherTypes.arp) return send();
    const now = performance.now();
    const dueAt = this.#scheduleDelivery(now, faults, frame.length);
    if (dueAt === null) return;
    const queueKey = faults.map((fault) => this.allFaults.indexOf(fault)).join();
    const queue = this.#queues.get(queueKey) ?? [];
    this.#queues.set(queueKey, queue);
    const wasEmpty = queue.length === 0;
    queue.push({ dueAt, send });
    // A queue that was not empty is already being drained.
    if (wasEmpty) drain(queue);
  }

  /** Returns when a frame is due for delivery, or null if it is dropped. */
  #scheduleDelivery(now: number, faults: readonly LinkState[], frameBytes: number): number | null {
    let dueAt = now;
    for (const fault of faults) {
      if (Math.random() * 100 < fault.loss) return null;
      if (fault.rateKbit !== undefined) {
        const transmitMs = (frameBytes * 8) / fault.rateKbit;
        const queuedMs = Math.max(0, (this.#backlogEndsAt.get(fault) ?? 0) - dueAt);
        if (queuedMs > Math.max(maxBacklog.durationMs, maxBacklog.minFrames * transmitMs)) return null;
        dueAt += queuedMs + transmitMs;
        this.#backlogEndsAt.set(fault, dueAt);
      }
      // A random offset between minus and plus the fault's jitter.
      const jitterMs = (fault.jitterMs ?? 0) * (2 * Math.random() - 1);
      dueAt += fault.delayMs + jitterMs;
    }
    return dueAt;
  }
}

/** Sends the frames of a queue in order, each when it is due. */
function drain(queue: QueuedFrame[]): void {
  for (let nextFrame = queue[0]; nextFrame !== undefined; nextFrame = queue[0]) {
    const waitMs = nextFrame.dueAt - performance.now();
    if (waitMs > 0) {
      setTimeout(() => drain(queue), Math.ceil(waitMs));
      return;
    }
    queue.shift();
    nextFrame.send();
  }
}

const getEtherType = (frame: Buffer) =>
  frame.length < ethernetHeaderBytes ? 0 : frame.readUInt16BE(ethernetHeaderBytes - 2);

/**
 * Returns the source and destination port if the frame starts a TCP or UDP packet over IPv4 (RFC 791), or else nothing.
 */
function getPorts(frame: Buffer): readonly number[] {
  const ipPacket = frame.subarray(ethernetHeaderBytes);
  if (getEtherType(frame) !== etherTypes.ip || ipPacket.length < 20) return [];
  // The low four bits of the first byte are the header length in 32-bit words.
  // Bytes 6 and 7 end with the 13-bit fragment offset, and byte 9 is the protocol.
  const headerBytes = (ipPacket.readUInt8(0) & 15) * 4;
  const fragmentOffset = ipPacket.readUInt16BE(6) & 0x1fff;
  const protocol = ipPacket.readUInt8(9);
  const hasPorts =
    Object.values(protocolsWithPorts).includes(protocol) && fragmentOffset === 0 && ipPacket.length >= headerBytes + 4;
  return hasPorts ? [ipPacket.readUInt16BE(headerBytes), ipPacket.readUInt16BE(headerBytes + 2)] : [];
}
