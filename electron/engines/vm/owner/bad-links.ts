import type { LinkState } from '../../../../shared/model/link.ts';

/** Milliseconds of frames that wait for a slow link, but at least this many frames. More are lost. */
const backlog = { ms: 200, frames: 4 };

const etherTypes = { ip: 0x0800, arp: 0x0806 };
const protocols = { tcp: 6, udp: 17 };
/** Bytes before the IP header. */
const ethernetLength = 14;

interface Waiting {
  /** Milliseconds of `performance.now`. */
  readonly due: number;
  readonly send: () => void;
}

/** Applies faults to the frames of a switch, as `resources/images/net` does for containers. */
export class BadLinks {
  /** When each slow link has sent all that waits for it. */
  readonly #freeAt = new Map<LinkState, number>();
  /** Frames with the same faults keep their order, and others do not wait behind them. */
  readonly #queues = new Map<string, Waiting[]>();

  constructor(private readonly links: readonly LinkState[]) {}

  /**
   * Calls `send` now, later or never. ARP always passes: without it, a cut in one direction would soon stop the other
   * one too.
   */
  pass(from: string, to: string, frame: Buffer, send: () => void): void {
    const faults = this.links.filter(
      (link) =>
        link.from === from &&
        link.to === to &&
        (link.until === undefined || link.until > Date.now()) &&
        (link.port === undefined || portsOf(frame).includes(link.port)),
    );
    if (faults.length === 0 || typeOf(frame) === etherTypes.arp) return send();
    const now = performance.now();
    const due = this.#dueAt(now, faults, frame.length);
    if (due === null) return;
    const key = faults.map((link) => this.links.indexOf(link)).join();
    const queue = this.#queues.get(key) ?? [];
    this.#queues.set(key, queue);
    if (queue.push({ due, send }) === 1) drain(queue);
  }

  /** Null if the frame is lost. */
  #dueAt(now: number, faults: readonly LinkState[], bytes: number): number | null {
    let due = now;
    for (const fault of faults) {
      if (Math.random() * 100 < fault.loss) return null;
      if (fault.rateKbit !== undefined) {
        const takes = (bytes * 8) / fault.rateKbit;
        const waits = Math.max(0, (this.#freeAt.get(fault) ?? 0) - due);
        if (waits > Math.max(backlog.ms, backlog.frames * takes)) return null;
        due += waits + takes;
        this.#freeAt.set(fault, due);
      }
      due += fault.delayMs + (fault.jitterMs ?? 0) * (2 * Math.random() - 1);
    }
    return due;
  }
}

function drain(queue: Waiting[]): void {
  for (let [first] = queue; first !== undefined; [first] = queue) {
    const wait = first.due - performance.now();
    if (wait > 0) return void setTimeout(() => drain(queue), Math.ceil(wait));
    queue.shift();
    first.send();
  }
}

const typeOf = (frame: Buffer) => (frame.length < ethernetLength ? 0 : frame.readUInt16BE(ethernetLength - 2));

/** The source and destination port, if the frame has the beginning of a packet of TCP or UDP over IPv4 (RFC 791). */
function portsOf(frame: Buffer): readonly number[] {
  const ip = frame.subarray(ethernetLength);
  if (typeOf(frame) !== etherTypes.ip || ip.length < 20) return [];
  const at = (ip.readUInt8(0) & 15) * 4;
  const isFirstFragment = (ip.readUInt16BE(6) & 0x1fff) === 0;
  const hasPorts = Object.values(protocols).includes(ip.readUInt8(9)) && isFirstFragment && ip.length >= at + 4;
  return hasPorts ? [ip.readUInt16BE(at), ip.readUInt16BE(at + 2)] : [];
}
