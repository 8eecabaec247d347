import { setImmediate } from 'node:timers/promises';
import { toWireError } from '../../../shared/errors.ts';
import { captureLimits, type CaptureEnd, type CaptureRequest } from '../../../shared/model/capture.ts';
import { formatByteSize } from '../../../shared/text/capture-text.ts';
import { pcapSizes } from '../../lib/pcap.ts';
import type { CutHistory } from './cut-history.ts';
import { resolveFrameEndpoints, type CaptureLabFacts } from './decode/decoder.ts';
import { parseFrameHeaders } from './decode/headers.ts';
import type { CaptureLabPoller } from './capture-lab-poller.ts';
import { takeOldestPackets } from './taps/merge.ts';
import { FrameDeduplicator } from './taps/frame-deduplicator.ts';
import type { TappedPacket, PacketTap } from './taps/tap.ts';

export interface RunningCaptureDependencies {
  readonly request: CaptureRequest;
  readonly facts: CaptureLabFacts;
  /** One tap for each interface, already listening. */
  readonly taps: readonly PacketTap[];
  readonly poller: CaptureLabPoller;
  /** Resolves when a tap has new packets or has ended, or after the timeout. */
  readonly waitForTaps: (timeoutMs: number) => Promise<void>;
  readonly onNote: (text: string) => void;
}

/** The longest wait for the taps while no packet is queued. */
const emptyQueueWaitMs = 100;

type EndCause = Omit<CaptureEnd, 'dropped'>;

/**
 * A running packet capture. It merges the packets of its taps (one tcpdump for each interface) in order of time, drops
 * duplicates that two nodes saw, and ends at the limit of time, size or packets.
 */
export class Capture {
  readonly labFacts: CaptureLabFacts;
  readonly cuts: CutHistory;
  #packetCount = 0;
  #pcapFileBytes: number = pcapSizes.fileHeader;
  /** Whether the limit of size or packets is reached. The time limit does not set this. */
  #isOutputLimitReached = false;
  #endCause: EndCause | null = null;
  #endResult: Promise<CaptureEnd> | null = null;
  readonly #timeLimitTimer: NodeJS.Timeout;
  readonly #deduplicator: FrameDeduplicator | null;

  constructor(private readonly deps: RunningCaptureDependencies) {
    const { request, taps, poller, onNote } = deps;
    this.labFacts = deps.facts;
    this.cuts = poller.cuts;
    const hasSeveralNodes = new Set(taps.map(({ point }) => point.node)).size > 1;
    this.#deduplicator = hasSeveralNodes ? new FrameDeduplicator() : null;
    const { seconds = captureLimits.seconds.default } = request;
    const endAtTimeLimit = () =>
      this.#endInBackground({ reason: 'limit', text: `The time limit of ${seconds} s was reached.` });
    this.#timeLimitTimer = setTimeout(endAtTimeLimit, seconds * 1000);
    poller.start(taps, { onNote, onEnd: (reason, text) => this.#endInBackground({ reason, text }) });
  }

  get packetCount(): number {
    return this.#packetCount;
  }
  /** The size of a pcap file with the packets so far. */
  get pcapFileBytes(): number {
    return this.#pcapFileBytes;
  }

  /**
   * Stops the capture, unless it has ended. The packets captured until then can still be read. Resolves when every
   * tcpdump has exited.
   */
  stop(): Promise<CaptureEnd> {
    return this.#endOnce({ reason: 'stopped', text: 'The capture was stopped.' });
  }

  #endInBackground(cause: EndCause): void {
    void this.#endOnce(cause);
  }

  /** Ends the capture. Only the first call stops the taps, and later calls get the same result. */
  #endOnce(cause: EndCause): Promise<CaptureEnd> {
    this.#endCause ??= cause;
    this.#endResult ??= this.#stopTaps(cause);
    return this.#endResult;
  }

  async #stopTaps(cause: EndCause): Promise<CaptureEnd> {
    const { taps, poller } = this.deps;
    clearTimeout(this.#timeLimitTimer);
    poller.close();
    const results = await Promise.allSettled(taps.map((tap) => tap.stop()));
    const failure = results.find((result) => result.status === 'rejected');
    const dropCounts = taps.flatMap(({ droppedCount }) => droppedCount ?? []);
    const totalDropped = dropCounts.reduce((a, b) => a + b, 0);
    // A sum of zero only proves that nothing was dropped if every tap has reported its count.
    const isDropCountUnknown = totalDropped === 0 && dropCounts.length < taps.length;
    const dropped = isDropCountUnknown ? null : totalDropped;
    if (failure === undefined) return { ...cause, dropped };
    return { reason: 'failed', text: `${cause.text} ${toWireError(failure.reason).message}`, dropped };
  }

  /**
   * Yields the packets in batches, oldest first, to a single reader. While the reader does not ask for more, the taps
   * fill up and pause. A packet is held back for a moment, in case another tap still delivers an older one.
   * At the limit of size or packets, the batches end at once. After any other end of the capture, the packets that are
   * still queued are yielded first.
   */
  async *batches(): AsyncGenerator<readonly TappedPacket[]> {
    const { taps, waitForTaps } = this.deps;
    try {
      while (!this.#isOutputLimitReached) {
        const haveAllTapsEnded = this.#endCause !== null && taps.every(({ hasEnded }) => hasEnded);
        // `nextDueInMs` is the time until the next held-back packet may be taken: 0 if more can be taken now, and null
        // if all queues are empty.
        const { packets, nextDueInMs } = takeOldestPackets(taps, performance.now());
        const batch: TappedPacket[] = [];
        for (const packet of packets) if (this.#isWanted(packet) && this.#countIfFits(packet)) batch.push(packet);
        if (batch.length > 0) yield batch;
        if (nextDueInMs === null && haveAllTapsEnded) return;
        const isIdle = nextDueInMs !== 0 && packets.length === 0;
        if (isIdle) await waitForTaps(nextDueInMs ?? emptyQueueWaitMs);
        // Yield to the event loop, so that every tap can read its pending output. Otherwise, after a stall of this
        // process, a packet could be taken before an older one from another tap.
        await setImmediate();
      }
    } finally {
      await this.stop();
    }
  }

  /** Whether a packet matches the request and is not a duplicate that another node has already reported. */
  #isWanted(packet: TappedPacket): boolean {
    const { request, facts, poller } = this.deps;
    // A capture of links only wants packets that go from one of the chosen nodes to another.
    if (request.link === true) {
      const { from, to } = resolveFrameEndpoints(parseFrameHeaders(packet.bytes), facts.findNodeByAddress);
      const nodes = request.nodes.length > 0 ? request.nodes : poller.nodeNames;
      if (from === to || !nodes.includes(from) || !nodes.includes(to)) return false;
    }
    return this.#deduplicator?.recordAndCheckIfNew(packet) ?? true;
  }

  /**
   * Counts a packet if it fits within the size limit, and returns whether it did. Ends the capture if it does not fit,
   * or if it is the last packet that was requested.
   */
  #countIfFits({ bytes: { length } }: TappedPacket): boolean {
    if (this.#isOutputLimitReached) return false;
    const { bytes: maxBytes = captureLimits.bytes.usual, packets: maxPackets = Infinity } = this.deps.request;
    const fits = this.#pcapFileBytes + pcapSizes.recordHeader + length <= maxBytes;
    if (fits) {
      this.#packetCount++;
      this.#pcapFileBytes += pcapSizes.recordHeader + length;
    }
    this.#isOutputLimitReached = !fits || this.#packetCount === maxPackets;
    if (this.#isOutputLimitReached) {
      const limitText = fits
        ? `limit of ${maxPackets} ${maxPackets === 1 ? 'packet' : 'packets'}`
        : `size limit of ${formatByteSize(maxBytes)}`;
      this.#endInBackground({ reason: 'limit', text: `The ${limitText} was reached.` });
    }
    return fits;
  }
}
